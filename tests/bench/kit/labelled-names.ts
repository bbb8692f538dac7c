/** Reads two published sets of texts, with the people that each text names. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { z } from 'zod'

export interface LabelledText {
  readonly text: string
  readonly names: readonly string[]
}

/** Which of PUPA's labels are private people is model-labelled: `[start, end, kind]`, by the row of the file. */
async function readPupa(file: string): Promise<LabelledText[]> {
  const labels = z
    .record(z.string(), z.array(z.tuple([z.number(), z.number(), z.string()])))
    .parse(JSON.parse(await readFile(join(import.meta.dirname, 'pupa-labels.json'), 'utf8')))
  const rows = z.array(z.object({ user_query: z.string() })).parse(parse(file, { columns: true }))
  return rows.map(({ user_query: text }, row) => ({
    text,
    names: (labels[row] ?? []).filter(([, , kind]) => kind === 'private person').map(([start, end]) => text.slice(start, end)),
  }))
}

/** Only the emails and reviews, because the other documents mostly name public figures. */
function readUner(file: string): LabelledText[] {
  return file
    .split('# newdoc id = ')
    .filter((document) => /^(email|reviews)/.test(document))
    .map((document) => {
      const names: string[] = []
      for (const [, word, place] of document.matchAll(/^\d+\t([^\t]+)\t([BI])-PER/gm))
        names.push(place === 'I' ? `${names.pop()} ${word}` : `${word}`)
      return { text: Array.from(document.matchAll(/^# text = (.*)/gm), ([, sentence]) => sentence).join('\n'), names }
    })
}

/** Each text and each of its names occurs once. */
export async function readLabelledNames(folder: string): Promise<Record<'PUPA' | 'UNER', LabelledText[]>> {
  const read = (name: string): Promise<string> => readFile(join(folder, name), 'utf8')
  const distinct = (texts: LabelledText[]): LabelledText[] =>
    Array.from(
      Map.groupBy(texts, ({ text }) => text),
      ([text, copies]) => ({ text, names: [...new Set(copies.flatMap(({ names }) => names))] }),
    )
  return {
    PUPA: distinct(await readPupa(await read('PUPA_TNB.csv'))),
    UNER: distinct(readUner(await read('en_ewt-ud-test.iob2'))),
  }
}
