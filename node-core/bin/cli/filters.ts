import { VivimError } from '../../contract/errors.ts'
import { edgeOf } from '../../text/dates.ts'
import type { Options, Values } from './options.ts'
import { validators } from './values/validators.ts'

export const filterOptions = {
  'source': {
    type: 'string',
    multiple: true,
    most: 20,
    value: 'NAME',
    takes: validators.service,
    summary: 'only from this service: chatgpt, claude, gemini …',
  },
  'model': { type: 'string', multiple: true, most: 20, value: 'NAME', takes: validators.name, summary: 'only with this model' },
  'project': { type: 'string', multiple: true, most: 20, value: 'NAME', takes: validators.name, summary: 'only in this project' },
  'tag': {
    type: 'string',
    multiple: true,
    most: 20,
    value: 'TAG',
    takes: validators.tag,
    summary: 'only with this tag (case-insensitive)',
  },
  'from': {
    type: 'string',
    value: 'DATE',
    takes: validators.date,
    summary: 'on or after this day, month or year: 2024-03-01, 2024-03, 2024',
  },
  'to': { type: 'string', value: 'DATE', takes: validators.date, summary: 'on or before this day, month or year' },
} as const satisfies Options

/** Converts filter options to API input, which the method validates further. */
export function filtersOf({ source, model, project, tag, from, to }: Values<typeof filterOptions>) {
  return {
    ...nonEmptyLists({ source, model, project, tag }),
    ...(from === undefined ? {} : { from: edgeOf(from, 'start') }),
    ...(to === undefined ? {} : { to: edgeOf(to, 'end') }),
  }
}

export const questionsOption = {
  questions: { type: 'string', value: 'N', takes: validators.name, summary: 'only with this many questions: 1, 2-5 or 10-' },
} as const satisfies Options

export function questionsOf({ questions }: Values<typeof questionsOption>): { minQuestions?: number; maxQuestions?: number } {
  if (questions === undefined) return {}
  const [, least, most = least] = /^(\d{1,6})(?:-(\d{0,6}))?$/.exec(questions) ?? []
  if (!least || (most && Number(most) < Number(least)))
    throw new VivimError('bad-request', '--questions takes a number or a range, such as 1, 2-5 or 10-.')
  return { minQuestions: Number(least), ...(most && { maxQuestions: Number(most) }) }
}

/** Drops the empty lists. */
export const nonEmptyLists = <T extends Record<string, readonly string[]>>(lists: T): Partial<T> =>
  Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)) as Partial<T>
