#!/usr/bin/env bash
# The --command of testnet conform for Hotline's own programs, which must be on PATH.
# It keeps the party XA in the empty folder $PARTY_DIR. $PARTY_ADDRESS is the node's IP:port.
set -euo pipefail
cd "$PARTY_DIR"

hotline() { command hotline --passphrase file:pass "$@"; }
setup() { hotline setup XA --yes --no-start --kdf testnet "$@"; }
as() { hotline --home "XA/XA-$1" "${@:2}"; }

case $1 in
root)
	(umask 077 && echo 'only for a test' >pass)
	setup --party XA --node "$PARTY_ADDRESS"
	cp XA/root.pub "$2"
	;;
sign)
	before=()
	[ ! -e XA/public/convention-1.cbor ] || before=(--before XA/public/convention-1.cbor)
	hotline convention sign "$2" --key XA/root.key "${before[@]}"
	;;
directory)
	setup --from "$(dirname "$2")"
	cp XA/public/directory-XA-1.cbor "$4"
	;;
start)
	[ -e node.log ] || setup --from "$2"
	hotlined run --config XA/XA-1/hotlined.toml >>node.log 2>&1 &
	echo $! >node.pid
	;;
stop)
	kill -KILL "$(cat node.pid)"
	while compgen -G "/proc/$(cat node.pid)/task/*/fd/*" >/dev/null; do sleep 0.1; done
	;;
acknowledge) as O1 ack "$2" ;;
alert)
	as O1 warn --yes --to "$2" --precedence FLASH --text 'This is a test.' --answer yes,yes,yes,yes \
		--nature attack --category other --relation origin --state ended
	as R1 release --yes "$(as R1 release --json | sed -n 's/.*"id": *"\([0-9a-f]*\)".*/\1/p' | sed -n 1p)"
	;;
export) as R1 export "$2" ;;
contacts)
	printf '[[contact]]\nparty = "XA"\noffice = "duty desk"\nnumber = "+00 0 0100"\n' >XA/XA-O1/contacts.toml
	as O1 contacts send --to "$2"
	;;
networks)
	echo 192.0.2.128/25 >networks.txt
	as O1 networks send networks.txt --to "$2"
	;;
lists)
	mkdir -p lists && as O1 networks fetch lists
	{ as O1 contacts fetch | grep "^$2 " && cat "lists/$2.txt"; } >"$3"
	;;
fetch) as O1 file save --wait "$2" "$3" ;;
backup) cp -a XA/XA-1/data data.copy ;;
restore) rm -r XA/XA-1/data && mv data.copy XA/XA-1/data ;;
*) exit 2 ;;
esac
