#!/usr/bin/env node
// Checks vectors and exports of the Hotline protocol. See README.md.
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { fileURLToPath } from 'node:url'
import { Refusal, refuse } from './lib/cbor.mjs'
import { Spec } from './lib/cddl.mjs'
import { checkFork } from './lib/fork.mjs'
import { checkVectors } from './lib/vectors.mjs'

const usage = `usage: node verify.mjs vectors DIR
       node verify.mjs export DIR [--convention ID] [--archive XD=DIR]
       node verify.mjs proof FILE [--convention ID]
       node verify.mjs question DOSSIER [--convention ID]
       node verify.mjs exports

Options: --spec FILE (default: the SPEC.md that this stands beside), --json (one object for machines).
Exit codes: 0 nothing to observe, 1 only lapses, 3 a rule or a proof is broken, 2 it cannot be judged.
Of proof: 0 it proves a fork, 2 it proves nothing.
Exports judges one export after the other: each line of standard input is an object with dir and convention, each line of standard output its
judgement with the exit code.`

const DEFAULT_SPEC = fileURLToPath(new URL('../../SPEC.md', import.meta.url))

async function main () {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { spec: { type: 'string', default: DEFAULT_SPEC }, convention: { type: 'string' }, archive: { type: 'string', multiple: true, default: [] }, json: { type: 'boolean', default: false } }
  })
  const [mode, dir] = positionals
  if (mode === 'exports' && positionals.length === 1) return judgeEach(values.spec)
  if (positionals.length !== 2 || !['vectors', 'export', 'proof', 'question'].includes(mode)) refuse('usage', usage)
  if (values.convention !== undefined && !/^[0-9a-f]{64}$/.test(values.convention)) refuse('usage', '--convention is 64 lower-case hexadecimal digits')
  const spec = new Spec(values.spec)
  if (mode === 'vectors') return vectors(spec, dir, values.json)
  if (mode === 'proof') return proven(spec, dir, values.convention, values.json)
  if (mode === 'question') {
    const { countQuestions } = await import('./lib/question.mjs')
    return counted(countQuestions(spec, dir, values.convention), values.json)
  }
  const { checkExport } = await import('./lib/export.mjs')
  return exported(await checkExport(spec, dir, values.convention, archivesOf(values.archive)), values.json)
}

// archivesOf puts the directories of --archive together by party.
function archivesOf (list) {
  const all = {}
  for (const text of list) {
    const [, party, dir] = /^([A-Z0-9]+)=(.+)$/.exec(text) ?? refuse('usage', '--archive is XD=DIR')
    ;(all[party] ??= []).push(dir)
  }
  return all
}

function vectors (spec, dir, json) {
  const r = checkVectors(spec, dir)
  if (json) console.log(JSON.stringify(r))
  else {
    r.files.forEach(f => console.log(f))
    r.faults.forEach(f => console.log(`DIFFERS ${f}`))
    console.log(`${r.good} good and ${r.bad} bad vectors judged, ${r.faults.length} otherwise than they say`)
  }
  return r.faults.length > 0 || r.bad === 0 ? 3 : 0
}

function proven (spec, file, convention, json) {
  let r
  try {
    r = checkFork(spec, new Uint8Array(readFileSync(file)), convention)
  } catch (e) {
    if (!(e instanceof Refusal)) throw e
    refuse('unusable', e.message)
  }
  if (json) console.log(JSON.stringify(r))
  else {
    console.log(`convention ${r.convention}: ${r.party}, generation ${r.generation}, signed two heads that no append-only log has both had`)
    for (const h of [r.older, r.newer]) console.log(`  size ${h.size}, root ${h.root}, log key of directory ${h.directory}`)
    if (r.older.size !== r.newer.size) console.log(`  in the newer one the first ${r.older.size} leaves lead to ${r.held}`)
  }
  return 0
}

function counted ({ questions, unread, observations }, json) {
  if (json) console.log(JSON.stringify({ questions, unread }))
  else {
    for (const n of questions) {
      const result = n.undecided ? 'cannot be counted: positions that are not disclosed decide it' : `${n.for} of ${n.parties} parties are for option 1, ${n.needed} are needed`
      console.log(`question ${n.question} of ${n.from}: ${result}`)
      n.options.forEach((o, i) => console.log(`  option ${i + 1}: ${o.parties.join(', ') || 'none'}`))
      console.log(`  silent: ${n.silent.join(', ') || 'none'}`)
      if (n.unreached) console.log(`  no position, and no proof that the question arrived in time: ${n.unreached.join(', ')}`)
      for (const s of n.positions) console.log(`  ${s.party} entry ${s.entry}, option ${s.position?.choice ?? 'not shown'}: ${s.state}`)
      if (n.partial) console.log(`  only the log of ${n.from} holds every position`)
      for (const t of n.tallies ?? []) {
        console.log(`  tally ${t.statement}: ${t.for} for option 1; left out: ${t.left_out?.join(', ') ?? 'none'}; unfounded: ${t.unfounded?.join(', ') ?? 'none'}`)
      }
    }
    unread.forEach(id => console.log(`question ${id}: its body is not disclosed`))
    observations.forEach(o => console.log(`${o.code} (${o.class}) ${o.party} entry ${o.entry}: ${o.text}`))
  }
  return exitCode(observations)
}

function exitCode (observations) {
  if (observations.some(o => o.class === 'protocol')) return 3
  return observations.length > 0 ? 1 : 0
}

async function judgeEach (file) {
  const { checkExport } = await import('./lib/export.mjs')
  for await (const line of createInterface({ input: process.stdin })) {
    const { dir, convention, archives } = JSON.parse(line)
    let judgement
    try {
      const r = checkExport(new Spec(file), dir, convention, archives)
      judgement = { ...r, exit: exitCode(r.observations) }
    } catch (e) {
      judgement = { exit: 2, error: told(e) }
    }
    console.log(JSON.stringify(judgement))
  }
  return 0
}

function exported (r, json) {
  if (json) console.log(JSON.stringify(r))
  else {
    console.log(`${r.kind} export of ${r.party}, generation ${r.generation}, ${r.size} entries`)
    for (const [what, n] of Object.entries(r.checked)) console.log(`  ${what}: ${n}`)
    for (const o of r.observations) console.log(`${o.code} (${o.class}) entry ${o.entry}: ${o.text}`)
    r.notJudged.forEach(n => console.log(`not judged: ${n}`))
    console.log(r.observations.length === 0 ? 'nothing to observe' : `first: ${r.observations[0].code}, entry ${r.observations[0].entry}`)
  }
  return exitCode(r.observations)
}

// told is the message of a refusal. Any other error is a fault of this program, and shows its stack.
const told = e => ['unusable', 'usage', 'ERR_PARSE_ARGS_UNKNOWN_OPTION'].includes(e.code) ? e.message : e.stack ?? String(e)

try {
  process.exitCode = await main()
} catch (e) {
  console.error(told(e))
  process.exitCode = 2
}
