/**
 * Redacts 2 million characters of several kinds, against the two libraries that it builds on, run on plain text.
 * Prose is also compared with version 0.1.0, which looked for no people. That needs the git history.
 * If VIVIM_MODELS_DIR names a folder with the name model, previews with the model are measured too.
 */

import { monitorEventLoopDelay } from 'node:perf_hooks'
import { lintSource } from '@secretlint/core'
import { rules } from '@secretlint/secretlint-rule-preset-recommend'
import { findPhoneNumbersInText } from 'libphonenumber-js'
import { redact } from '../../node-core/library/redaction/redact.ts'
import { redactFields } from '../../node-core/library/redaction/redactor.ts'
import { score, scoreChats } from '../kit/redaction/corpus.ts'
import { median, printFigures, rounded } from './kit/figures.ts'
import { measureNameModel } from './kit/name-model.ts'
import { readOptions } from './kit/options.ts'
import { releasedSource } from './kit/released-source.ts'

const TARGET = 2
/** The time for the whole text, in times that for a quarter of it. Linear is 4. */
const GROWTH = 6
const { size, rounds } = readOptions({ size: 2_000_000, seed: 1, rounds: 3 })
const options = { region: 'US' }
const kinds: Record<string, (n: number) => string> = {
  plain: (n) => `The schedule for bed ${n % 90} now runs at dawn, and the key point is that wet days are skipped.\n`,
  everyday: (n) =>
    `My sister is coming over on Friday, and I have ${n % 9} leeks left. She likes soup. Could you suggest something warm?\n`,
  code: (n) => `const token${n} = await client.get("/api/items/${n}", { password: settings.password, retries: 3 })\n`,
  emails: (n) => `person${n}@host${n % 50}.org, `,
  ips: (n) => `81.${n % 250}.${(n >> 8) % 250}.${(n % 7) + 1} `,
  phones: (n) => `+44 20 7946 ${1000 + (n % 9000)}, `,
  paths: (n) => `/home/mirela/shop/src/file${n}.ts\n`,
}

/** Nothing but personal details. Only the growth of their time has a target. */
const hostile = [
  'my son Al ',
  'I have asthma ',
  'I owe $1 ',
  'Dear Anna Lee, ',
  '山田さん',
  'ابني محمد ',
  '1 Elm Street, ',
  'born 1.1.1990 ',
]

function textOf(line: (n: number) => string, length: number): string {
  let text = ''
  for (let n = 0; text.length < length; n++) text += line(n)
  return text.slice(0, length)
}
async function cpuTime(work: () => Promise<unknown>): Promise<number> {
  const started = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(started)
  return (user + system) / 1000
}
async function libraries(content: string): Promise<void> {
  const config = { rules: rules.map((rule) => ({ id: rule.meta.id, rule })) }
  await lintSource({
    source: { content, filePath: 'a.txt', ext: '.txt', contentType: 'text' },
    options: { config, noPhysicFilePath: true },
  })
  for (let at = 0; at < content.length; at += 10_000) findPhoneNumbersInText(content.slice(at, at + 10_000), 'US')
}

async function loadRelease(): Promise<typeof redact> {
  using source = releasedSource('4f3a13ca')
  const release = await source.load('node-core/features/sharing/content/redact.ts')
  // The first call loads the remaining modules, while the folder still exists.
  await release.redact([{ text: 'Hello' }], options)
  return release.redact
}

const releasedRedact = await loadRelease()
const prose = ['plain', 'everyday']
const texts = Object.entries(kinds).map(([kind, line]) => [kind, textOf(line, size)] as const)
const plain = texts[0]?.[1] ?? ''
const samples = new Map<string, number[]>()
const record = async (name: string, work: () => Promise<unknown>) =>
  samples.set(name, [...(samples.get(name) ?? []), await cpuTime(work)])
for (let round = 0; round <= rounds; round++) {
  await record('baseline', () => libraries(plain))
  for (const [kind, text] of texts) {
    await record(kind, () => redact([{ text }], options))
    if (prose.includes(kind)) await record(`${kind} released`, () => releasedRedact([{ text }], options))
    await record(`${kind} quarter`, () => redact([{ text: text.slice(0, size / 4) }], options))
  }
}
const timeOf = (name: string): number => median(samples.get(name)?.slice(1) ?? [])
const results = texts.map(([kind]) => ({
  kind,
  ms: rounded(timeOf(kind)),
  growth: rounded(timeOf(kind) / timeOf(`${kind} quarter`)),
}))

const timesRelease = Object.fromEntries(prose.map((kind) => [kind, rounded(timeOf(kind) / timeOf(`${kind} released`))]))

const hostileGrowth: number[] = []
for (const piece of hostile) {
  const timeFor = (length: number) => cpuTime(() => redact([{ text: textOf(() => piece, length) }], options))
  hostileGrowth.push(rounded((await timeFor(size / 8)) / (await timeFor(size / 32))))
}

const delay = monitorEventLoopDelay()
delay.enable()
for (const [, text] of texts) await redactFields([{ text: text.slice(0, 2_000_000) }], options)
delay.disable()

const rate = ({ total, failed }: { total: number; failed: string[] }): string => `${total - failed.length} of ${total}`
const unseen = {
  details: rate(await scoreChats('unseen-everyday.txt', 1)),
  secrets: rate(await score('unseen-secrets.txt', 1)),
  lookAlikes: rate(await scoreChats('unseen-look-alikes.txt', 1)),
  earlyDetails: rate(await scoreChats('early-everyday.txt', 1)),
  earlyLookAlikes: rate(await scoreChats('early-look-alikes.txt', 1)),
}

const modelsDir = process.env['VIVIM_MODELS_DIR']
const nameModel = modelsDir ? await measureNameModel(modelsDir, rounds) : undefined

const [ours, limit] = [Math.max(...results.map(({ ms }) => ms)), timeOf('baseline')]
printFigures({
  name: 'redact',
  size,
  unit: 'CPU ms for the slowest kind of text',
  ours,
  limit,
  target: `≤ ${TARGET}× secretlint and libphonenumber on plain text, ≤ ${TARGET}× release 4f3a13ca on prose, and ≤ ${GROWTH}× a quarter of the text`,
  ok:
    nameModel?.ok !== false &&
    ours <= TARGET * limit &&
    Math.max(...Object.values(timesRelease)) <= TARGET &&
    Math.max(...results.map(({ growth }) => growth), ...hostileGrowth) <= GROWTH,
  details: { results, timesRelease, hostileGrowth, unseen, nameModel, longestMainThreadPauseMs: rounded(delay.max / 1e6) },
})
