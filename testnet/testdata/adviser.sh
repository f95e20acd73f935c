# The session of TestAdviserReadsOneCase. XA warns XB twice. XB, which did not open the case, admits
# the adviser XE to the first case. An outsider then checks XE's finding.
set -Eeuo pipefail
trap 'echo "line $LINENO failed"' ERR
mkdir session && cd session
printf 'choose your own words\n' > pass && chmod 600 pass
setup() { hotline --passphrase file:pass setup --yes --kdf testnet "$@"; }
as() { local officer=$1; shift; hotline --home "${officer%%-*}/$officer" "$@"; }
first() { sed -n 's/.*"id": *"\([0-9a-f]*\)".*/\1/p' | sed -n 1p; }
newest() { as "$1" inbox --kind "$2" --json | first; }
await() { until [ -n "$(newest "$1" "$2")" ]; do sleep 0.2; done; }
release() { as "$1" release "$(as "$1" release --json | first)" --yes; }
# refused WORDS COMMAND... succeeds if the command fails and says these words.
refused() { local words=$1; shift; if "$@" > refusal 2>&1; then return 1; fi; cat refusal; grep -q -- "$words" refusal; }
lacks() { if grep -r -a -- "$@"; then return 1; fi; }

setup --party XA --node "$XA"
setup --party XE --node "$XE"
setup --party XB --node "$XB" --from XA/public --from XE/public --adviser XE
for round in 1 2; do
  setup XA --from XB/public --from XE/public
  setup XE --from XA/public --from XB/public
  setup XB --from XA/public --from XE/public
done
setup XA --from XB/public --from XE/public
ID=$(hotline convention verify XA/public/convention-1.cbor --json | sed -n 's/.*"convention": "\([0-9a-f]*\)".*/\1/p')
as XA-O1 documents | grep 'XE (adviser)'

warn() {
  as XA-O1 detect --text 'A worm leaves our networks'
  CASE=$(newest XA-O1 detection)
  as XA-O1 assess "$CASE" --verdict notifiable --notify XB --answer yes,no,yes,yes --nature attack \
    --category critical-infrastructure --relation origin --state ongoing --sector health \
    --indicator 203.0.113.60 --network 198.51.100.0/24
  as XA-O1 send alert "$CASE" --releaser XA-R1 --text "$1"
  release XA-R1
  ALERT=$(newest XA-O1 alert)
  until as XB-O1 show "$ALERT" > /dev/null 2>&1; do sleep 0.2; done
}
warn 'This concerns the waterworks.'
OTHER=$ALERT
warn 'We are isolating the hosts.'
as XB-O1 ack "$ALERT" --note 'The clinic at 203.0.113[.]60 is down.'
as XB-O1 send information --to XA --case "$ALERT" --text 'We have patched 203.0.113.60 by now.'
PATCHED=$(newest XB-O1 information)

refused 'is an adviser' as XB-O1 send information --to XE --case "$ALERT" --text 'Read this.'
refused 'is no adviser' as XB-O1 admit "$ALERT" --adviser XA --text 'Advise us.' --releaser XB-R1
as XB-O1 admit "$ALERT" --adviser XE --text 'Was the warning sufficient?' --releaser XB-R1 2>&1 | tee admitted
grep -q 'acknowledgement .* is not passed on' admitted
grep -q 'information .* without its text' admitted
release XB-R1
await XE-O1 admission
await XA-O1 admission
ADMISSION=$(newest XE-O1 admission)
as XE-O1 show "$ADMISSION" | tee read
as XE-O1 show "$ADMISSION" --json >> read
as XE-O1 inbox --json >> read
grep -q 'We are isolating the hosts.' read
grep -q 'withheld: observations' read
lacks "203\.0\.113\|198\.51\.100\|waterworks\|$OTHER" read
refused '' as XE-O1 show "$OTHER"
as XE-O1 ready

# Further admissions pass on only what is new, and as much as fits.
for ward in 1 2 3 4 5 6; do
  as XB-O1 send text --to XA --case "$ALERT" --text "Ward $ward works again. $(seq -s ' ' 500)"
done
for more in second third; do
  as XB-O1 admit "$ALERT" --adviser XE --text "The $more admission." --releaser XB-R1 > $more 2>&1
  release XB-R1 >> $more 2>&1
done
grep 'did not fit' second
grep -q 'Ward 1 works' second
grep -q 'Ward 6 works' third
lacks 'We are isolating\|Ward 1 works\|did not fit' third

as XE-O1 send evidence "$ADMISSION" --obtained public --text 'The worm was known.' --releaser XE-R1
release XE-R1
as XE-R1 finding "$ADMISSION" --confidence high --text 'The warning was timely and sufficient.'
await XA-O1 finding
await XB-O1 finding
FINDING=$(newest XB-O1 finding)
as XB-O1 ack "$FINDING"

refused 'looks like an address' as XB-O1 show "$PATCHED" --disclose no.json --withhold observations
as XB-O1 show "$PATCHED" --disclose whole.json
as XB-O1 show "$PATCHED" --disclose patched.json --withhold observations,text
hotline show --disclosed patched.json --documents XB/XB-O1/documents | grep 'withheld.*observations.*text'
as XB-O1 show "$ALERT" --disclose alert.json
as XB-O1 show "$FINDING" --disclose finding.json
for X in XA XB XE; do as $X-R1 export $X/log; done
hotline-audit replay --convention "$ID" XA/log XB/log XE/log > replayed
dossier() { hotline-audit dossier "$CASE" --out dossier --withhold observations "$@" XA/log XB/log XE/log; }
refused 'looks like an address' dossier --disclose whole.json
dossier --disclose alert.json --disclose patched.json --disclose finding.json
hotline-audit dossier --check dossier --convention "$ID"
grep 'The warning was timely' "dossier/bodies/$FINDING.txt"
grep 'signed by XE-R1' "dossier/bodies/$FINDING.txt"
grep 'alert .* observations WITHHELD' dossier/bodies.txt
if [ -d "$VERIFIER/node_modules" ]; then node "$VERIFIER/verify.mjs" question dossier --convention "$ID"; fi
mkdir decoded
for file in dossier/bodies/*.json; do
  sed -n 's/.*"\(content\|body\)": "\(.*\)".*/\2/p' "$file" | while read -r part; do base64 -d <<< "$part"; done
done > decoded/bodies
grep -aq 'We are isolating' decoded/bodies
lacks '203\.0\.113\|198\.51\.100\|waterworks' dossier decoded

# A forged finding is noticed, also with a manifest that fits.
cp -r dossier forged
sed -i 's/"content": "o/"content": "p/' "forged/bodies/$FINDING.json"
(cd forged && find . -type f ! -name MANIFEST | cut -c3- | LC_ALL=C sort | xargs sha256sum > MANIFEST)
refused 'committed to' hotline-audit dossier --check forged --convention "$ID"
