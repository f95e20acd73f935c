// Counts the positions on each question of a dossier (SPEC §6.14), from its exports and disclosed bodies alone.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkExcerpt, excerptOf, openExcerpt } from './parts.mjs'
import { refuse } from './cbor.mjs'
import { walkExport } from './export.mjs'
import { hex } from './keys.mjs'
import { caseOf, parse } from './statement.mjs'

const MAX_BODY = 262144

// countQuestions returns the counts, the questions without a disclosed body, and the observations in the exports.
export function countQuestions (spec, dir, convention) {
  const logs = readdirSync(join(dir, 'exports')).sort().map(name => walkExport(spec, join(dir, 'exports', name), convention))
  const versions = logs.map(l => l.conventions).reduce((a, b) => (b.length > a.length ? b : a))
  if (logs.some(l => hex(l.conventions[0].id) !== hex(versions[0].id))) refuse('unusable', 'the exports are of two conventions')
  const said = gather(logs.flatMap(l => l.voices))
  disclose(spec, dir, said)
  const list = [...said.values()].sort(by(s => s.id))
  const questions = list.filter(s => s.st.kind.name === 'question')
  const first = (q, among) => among.find(x => partOf(q, x)) === q
  const shown = questions.filter(q => q.body)
  return {
    questions: shown.filter(q => first(q, shown)).map(q => count(q, versions.find(c => c.version === q.st.version), list)).sort(by(n => n.closes)),
    unread: questions.filter(q => first(q, questions) && !shown.some(x => partOf(q, x))).map(q => q.id),
    observations: logs.flatMap(l => l.result.observations)
  }
}

// linked: two statements of one party name the same question to all (§4.36, §4.47).
const linked = (a, b) => a.digest && b.digest && hex(a.digest) === hex(b.digest) && a.from === b.from &&
  a.status === b.status && same(caseOf(a), caseOf(b))
const partOf = (q, x) => q === x || (x.st.kind.name === 'question' && linked(q.st, x.st) && q.st.version === x.st.version)
const isPosition = s => ['position', 'quiet-position'].includes(s.st.kind.name)

const by = (...keys) => (a, b) => {
  for (const key of keys) {
    if (key(a) < key(b)) return -1
    if (key(a) > key(b)) return 1
  }
  return 0
}

// gather puts the places of each statement together.
function gather (voices) {
  const said = new Map()
  for (const { st, generation, index, seen } of voices) {
    const id = hex(st.id)
    if (!said.has(id)) said.set(id, { id, st, generation, index, seen: [] })
    if (!seen) said.get(id).atSender = true
    if (seen && seen.party !== st.from) said.get(id).seen.push(seen)
  }
  return said
}

// disclose opens the bodies in the dossier against the commitments in the logged headers.
function disclose (spec, dir, said) {
  for (const name of readdirSync(join(dir, 'bodies')).filter(n => n.endsWith('.json'))) {
    const text = readFileSync(join(dir, 'bodies', name))
    if (text.length > MAX_BODY) refuse('unusable', `${name} is too large`)
    const excerpt = excerptOf(JSON.parse(text))
    const raw = excerpt.get(1)
    const logged = said.get(hex(parse(spec, raw).id))
    if (logged) logged.body = openExcerpt(spec, checkExcerpt(spec.check('excerpt', excerpt, 'malformed')), logged.st)
  }
}

function count (q, convention, list) {
  const [options, closes, [num, den]] = [4, 5, 6].map(k => q.body.get(k))
  const voters = convention.members.filter(m => m.votes).map(m => m.party)
  const parties = voters.length
  const n = { question: q.id, case: caseOf(q.st)[0] + '/' + hex(caseOf(q.st)[1]), text: q.body.get(3), from: q.st.from, asked: q.st.to, closes, parties, needed: Math.ceil(parties * num / den) }
  const parts = list.filter(s => partOf(q, s))
  const names = s => s.st.re && parts.some(x => x.id === hex(s.st.re))
  if (q.st.digest) {
    const takes = m => !m.observer && !m.technical && !m.adviser && !(m.secretariat && q.st.status === 1)
    n.digest = hex(q.st.digest)
    n.asked = convention.members.filter(m => m.party !== n.from && takes(m)).map(m => m.party)
    if (!parts.some(s => s.atSender)) n.partial = true
    list = list.map(s => (isPosition(s) && s.st.from !== n.from ? { ...s, seen: s.seen.filter(x => x.party === n.from) } : s))
  }
  const about = list.filter(s => s.st.re && s.st.status === q.st.status && same(caseOf(s.st), caseOf(q.st)))
  const all = [q.st.from, ...n.asked].map(party => stands(names, party, voters.includes(party), closes, options.length, about.filter(s => s.st.from === party)))
  const speaking = all.map(a => a.last).filter(last => last?.state === 'counted')
  n.options = options.map((text, i) => ({ text, parties: speaking.filter(s => s.position.choice === i + 1).map(s => s.party).sort() }))
  n.for = n.options[0].parties.length
  n.reached = n.for >= n.needed
  if (!n.reached && (n.partial || n.for + all.filter(a => a.last?.state === 'not-shown').length >= n.needed)) n.undecided = true
  const answers = list.filter(s => (s.st.kind.name === 'acknowledgement' || isPosition(s)) && names(s))
  const had = party => parts.flatMap(s => s.seen).some(x => x.party === party && x.time < closes) ||
    answers.some(s => s.st.from === party && s.seen.some(x => x.time < closes))
  const without = n.asked.filter((party, i) => !all[i + 1].last)
  n.silent = without.filter(had)
  if (!without.every(had)) n.unreached = without.filter(party => !had(party))
  n.positions = all.flatMap(a => a.list).sort(by(s => s.party))
  const tallies = list.filter(s => s.st.kind.name === 'tally' && s.body && linked(q.st, s.st))
  const text = s => JSON.stringify(s.body.get(1))
  const different = tallies.filter(s => tallies.find(x => text(x) === text(s)) === s)
  if (different.length > 0) n.tallies = different.map(s => checkTally(s, n, voters))
  return n
}

// checkTally compares a tally with the count (§6.14 rule 12).
function checkTally (s, n, voters) {
  const rows = s.body.get(1)
  const possible = ([party, choice]) => voters.includes(party) && choice <= n.options.length
  const options = n.options.map(({ text }, i) => ({ text, parties: rows.filter(r => possible(r) && r[1] === i + 1).map(r => r[0]) }))
  const t = { statement: s.id, for: options[0].parties.length, reached: options[0].parties.length >= n.needed, options }
  const listed = x => rows.some(([party, choice]) => party === x.party && choice === x.position.choice)
  const leftOut = n.positions.filter(x => x.state === 'counted' && !listed(x)).map(x => x.party)
  const held = party => n.positions.some(x => x.party === party && ['counted', 'not-shown'].includes(x.state))
  const unfounded = rows.filter(r => !possible(r) || (!n.partial && !held(r[0]))).map(r => r[0])
  if (leftOut.length > 0) t.left_out = leftOut
  if (unfounded.length > 0) t.unfounded = unfounded
  return t
}

const same = (a, b) => a[0] === b[0] && hex(a[1]) === hex(b[1])

// stands lists the positions of a party, and finds the one that speaks for it.
function stands (names, party, votes, closes, options, said) {
  const first = s => [...s.seen].sort(by(x => x.time, x => x.party, x => x.entry))[0]
  const inTime = s => first(s)?.time < closes
  const back = said.filter(s => s.st.kind.name === 'retract' && inTime(s)).map(s => hex(s.st.re))
  const place = s => [s.generation, s.index, s.generation === 0 ? s.st.issued : 0]
  const given = said.filter(s => isPosition(s) && names(s)).sort(by(s => place(s)[0], s => place(s)[1], s => place(s)[2], s => s.id))
  const last = given.filter(s => inTime(s) && !back.includes(s.id)).at(-1)
  const state = s => {
    if (!inTime(s)) return 'late'
    if (back.includes(s.id)) return 'retracted'
    if (s !== last) return 'changed'
    if (!votes) return 'no-vote'
    if (!s.body) return 'not-shown'
    const twice = given.some(o => o !== s && place(o).join() === place(s).join())
    return twice || s.body.get(1) > options ? 'void' : 'counted'
  }
  const list = given.map(s => {
    const x = { party, statement: s.id, generation: s.generation, entry: s.index, state: state(s) }
    if (s.body) x.position = position(s.body)
    if (first(s)) x.first = first(s)
    return x
  })
  return { list, last: list[given.indexOf(last)] }
}

function position (body) {
  const p = { choice: body.get(1), confidence: body.get(2) }
  if (body.has(3)) p.language = body.get(3)
  if (body.has(4)) p.text = body.get(4)
  return p
}
