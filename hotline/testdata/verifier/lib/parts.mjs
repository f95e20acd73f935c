// Parts of a body and excerpts (SPEC §6.18), and what an admission may pass on (§4.44).
import { agreeing, checkBody, disclosed } from './body.mjs'
import { decode, encode, refuse } from './cbor.mjs'
import { hex, sha256 } from './keys.mjs'
import { complete, parse } from './statement.mjs'

const [FACTS, OBSERVATIONS, TEXT] = [1, 2, 3]
const AMBER_STRICT = 2

// The table of §6.18 rule 1: fields of the facts, fields of the observations, placeholder.
const table = {
  facts: [[1, 2, 3, 4, 5, 6, 12, 13, 16, 17], [7, 8, 15]],
  detection: [[], [2, 10], 1],
  assessment: [[], [10]],
  alert: [[], [10]],
  supplement: [[4], [10]],
  progress: [[1], [10], 3],
  final: [[4], [10], 3],
  information: [[], [10], 3],
  'advance-notice': [[1, 2, 3], [4]],
  inquiry: [[5, 12, 13], [3, 4, 10, 15], 1],
  reply: [[3, 4, 5], [], 2],
  'third-party-report': [[2], [10]],
  evidence: [[2], [5], 4],
  finding: [[2], [], 4]
}

const demand = (ok, code, text) => ok || refuse(code, text)

function partOf (name, map, n) {
  const [facts, observations] = table[name]
  const part = new Map()
  for (const [key, value] of map) {
    if (key === 1 && value instanceof Map) {
      const inner = partOf('facts', value, n)
      if (inner.size > 0) part.set(key, inner)
    } else if (n === (facts.includes(key) ? FACTS : observations.includes(key) ? OBSERVATIONS : TEXT)) part.set(key, value)
  }
  return part
}

const merge = (a, b) => new Map([...a, ...[...b].map(([k, v]) => [k, v instanceof Map && a.get(k) instanceof Map ? merge(a.get(k), v) : v])])

// checkParts holds a whole body to the commitments to its parts.
export function checkParts (st, blind, body) {
  st.parts?.forEach((commitment, i) => {
    const salt = sha256(encode(['hotline/part', blind, i + 1]))
    demand(hex(sha256(salt, encode(partOf(st.kind.name, body, i + 1)))) === hex(commitment), 'reference', `part ${i + 1} is not that of the body`)
  })
}

// checkExcerpt checks rule 4, in a value that has the form of the CDDL.
export function checkExcerpt (e) {
  demand(e.has(2) === e.has(3) && e.has(3) !== e.has(4), 'malformed', 'neither the whole body nor parts')
  demand((e.get(4) ?? []).every(([n], i) => (i === 0) === (n === FACTS)), 'malformed', 'the facts come first, and once')
  return e
}

// excerptOf reads the object of a disclosure file (§3.6 rule 6).
export function excerptOf (file) {
  const bytes = text => new Uint8Array(Buffer.from(text, 'base64'))
  const shown = file.format === 2 ? [[4, file.parts.map(p => [p.part, bytes(p.salt), bytes(p.content)])]] : [[2, bytes(file.blind)], [3, bytes(file.body)]]
  return new Map([[1, bytes(file.statement)], ...shown])
}

// openExcerpt returns the fields that an excerpt shows.
export function openExcerpt (spec, e, st = parse(spec, e.get(1))) {
  if (!e.has(4)) return disclosed(spec, st, e.get(2), e.get(3))
  const name = st.kind.name
  for (const [n, salt, content] of e.get(4)) demand(st.parts && hex(sha256(salt, content)) === hex(st.parts[n - 1]), 'bad-signature', `not the part ${n} that was committed to`)
  const shown = e.get(4).map(([n, , content]) => {
    const part = decode(content)
    demand(part instanceof Map && hex(encode(partOf(name, part, n))) === hex(content), 'malformed', 'a field of another part')
    return part
  }).reduce(merge)
  const placeholder = table[name][2] ? [[table[name][2], name === 'inquiry' ? ['-'] : '-']] : []
  agreeing(spec, st, checkBody(spec, name, encode(new Map([...placeholder, ...shown]))))
  return shown
}

// checkAdmission checks §4.44 rule 3.
export function checkAdmission (spec, st, body) {
  const adviser = body.get(1)
  demand(st.to.includes(adviser), 'wrong-addressee', 'the adviser is no addressee')
  for (const e of body.get(4) ?? []) {
    const of = parse(spec, e.get(1))
    const inCase = of.case ?? (of.kind.opens ? [of.from, of.id] : [])
    const same = hex(encode([inCase, of.convention, of.status])) === hex(encode([st.case, st.convention, st.status]))
    demand(same && complete(of) && of.kind.name !== 'admission', 'reference', 'no statement of this case')
    const told = [st.from, ...st.to]
    const readers = [adviser, of.from, ...of.to ?? [], ...of.notify ?? []]
    demand(told.includes(of.from) && told.every(p => readers.includes(p)), 'wrong-addressee', 'its sender is not told, or a party is no reader')
    demand(st.tlp <= of.tlp && (of.tlp > AMBER_STRICT || of.from === st.from), 'wrong-addressee', 'its label forbids it')
    openExcerpt(spec, e, of)
  }
}
