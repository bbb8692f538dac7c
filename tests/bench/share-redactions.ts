/**
 * What a default share by link hides and warns of in real chats, against 0.8.0. Both versions' rules are called directly.
 *
 * `--chats FOLDER` has a folder of exports or sessions for each person, named after their language, as in `es-1`.
 * `--pages FOLDER` has pages and components. `kit/share-labels.json` holds the hashes of the harmless values and of the chats
 * whose warning is right (model-labelled). `--list` prints everything, to be labelled.
 *
 * The labelled chats are from `yoonchoonkoon/chatgpt-archive`, `PendlimarriSivasankar/Spark-first`, `ramon15martins15-cell/Rowts`,
 * `RainChinChao/Chatgpt-Aided-veRIPY-CARIPY-`, `gypadham/PoSales_Summary_Sep1-Project-for-DA`, `dOwOd/exvs2-cost-calculator` and
 * `senlongyugood/Mini-SimCLR-`. The pages are from `simonw/tools`, `amithmkini/claude-artifacts` and `smeyerhuky/claude-react`.
 */
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { extname, join } from 'node:path'
import { z } from 'zod'
import type { Field } from '../../node-core/library/redaction/field.ts'
import { redact } from '../../node-core/library/redaction/redact.ts'
import { releases } from '../kit/nodes/released-node.ts'
import { printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { realChats } from './kit/real-chats.ts'
import { releasedSource } from './kit/released-source.ts'

const { size, has, textOf } = readOptions({ size: 1000, seed: 1, rounds: 1 }, ['list'], ['chats', 'pages'])
const [chatsFolder, pagesFolder] = [textOf('chats'), textOf('pages')]
const people = chatsFolder
  ? readdirSync(chatsFolder).map((name) => ({ language: name.slice(0, 2), path: join(chatsFolder, name) }))
  : [{ language: 'en', path: join(import.meta.dirname, '../fixtures/agents/cc-shell.jsonl') }]
const labels = z
  .object({ harmless: z.array(z.string()), rightWarnings: z.array(z.string()) })
  .parse(JSON.parse(readFileSync(join(import.meta.dirname, 'kit/share-labels.json'), 'utf8')))
const labelOf = (text: string): string => hash('sha256', text).slice(0, 8)

const chats: { language: string; fields: Field[] }[] = []
for (const { language, path } of people)
  for (const fields of (await realChats(path)).slice(0, size)) chats.push({ language, fields })
const pages = (pagesFolder ? readdirSync(pagesFolder) : []).map((name): Field[] => [
  { text: readFileSync(join(pagesFolder ?? '', name), 'utf8'), language: extname(name).slice(1), voice: 'assistant' },
])

async function findsIn(rules: typeof redact, fields: readonly Field[]) {
  const { marks } = await rules(fields, { region: 'US', hideSecrets: true })
  return marks.flatMap((own, at) => {
    const text = fields[at]?.text ?? ''
    return own.flatMap(({ kind, hidden, start, end }) => {
      const value = text.slice(start, end)
      const context = JSON.stringify(
        `${text.slice(Math.max(0, start - 40), start)}⟦${value.slice(0, 50)}⟧${text.slice(end, end + 20)}`,
      )
      return kind === 'word' ? [] : { kind, hidden, value, context }
    })
  })
}

async function measure(rules: typeof redact) {
  const hidden = new Map<string, { context: string; inChats: number; inPages: number }>()
  const warnings: Record<string, { chats: number; warned: number; right: number }> = {}
  for (const { language, fields } of [...chats, ...pages.map((page) => ({ language: undefined, fields: page }))]) {
    const finds = await findsIn(rules, fields)
    for (const { value, context } of finds.filter((find) => find.hidden)) {
      const places = hidden.get(labelOf(value)) ?? { context, inChats: 0, inPages: 0 }
      hidden.set(labelOf(value), places)
      places[language ? 'inChats' : 'inPages']++
    }
    if (!language) continue
    const shown = [...new Map(finds.filter((find) => !find.hidden).map((find) => [find.value, find.context])).values()]
    const label = labelOf(
      fields
        .slice(0, 2)
        .map(({ text }) => text)
        .join(),
    )
    warnings[language] ??= { chats: 0, warned: 0, right: 0 }
    warnings[language].chats++
    if (shown.length === 0) continue
    warnings[language].warned++
    if (labels.rightWarnings.includes(label)) warnings[language].right++
    if (has('list')) say(`warning ${label} ${language} ${shown.length} ${shown.slice(0, 6).join(' ')}`)
  }
  if (has('list'))
    for (const [label, { context, inChats, inPages }] of hidden) say(`hidden ${label} ${inChats} ${inPages} ${context}`)
  const harmless = labels.harmless.flatMap((label) => hidden.get(label) ?? [])
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0)
  return {
    needed: [...hidden.keys()].filter((label) => !labels.harmless.includes(label)),
    figures: {
      harmlessPer100Chats: rounded((100 * sum(harmless.map(({ inChats }) => inChats))) / chats.length),
      harmlessInPages: sum(harmless.map(({ inPages }) => inPages)),
      warnings,
      rightPercent: rounded(
        (100 * sum(Object.values(warnings).map(({ right }) => right))) / sum(Object.values(warnings).map(({ warned }) => warned)),
      ),
    },
  }
}

using release = releasedSource(releases['0.8.0'])
const released = await measure((await release.load('node-core/library/redaction/redact.ts')).redact)
say('This version:')
const ours = await measure(redact)
const noLongerHidden = released.needed.filter((label) => !ours.needed.includes(label))
printFigures({
  name: 'share-redactions',
  size: chats.length,
  ours: ours.figures.harmlessPer100Chats,
  limit: null,
  unit: 'harmless replacements per 100 chats',
  target: 'at most a third as many as 0.8.0, with nothing else shown, and 70% of warnings right',
  ok:
    ours.figures.harmlessPer100Chats <= released.figures.harmlessPer100Chats / 3 &&
    noLongerHidden.length === 0 &&
    ours.figures.rightPercent >= 70,
  details: { ours: ours.figures, released: released.figures, pages: pages.length, noLongerHidden },
})
