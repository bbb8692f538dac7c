/** `vivim search`: finds messages, titles and notes. */

import { correctionsIn, type MeaningStatus, search, searchScopes } from '../../../contract/api/library/search.ts'
import { errorOf } from '../../../contract/errors.ts'
import { parseInput } from '../../../dispatch/dispatch.ts'
import { MAX_PASTED } from '../../../text/long-query.ts'
import { command } from '../../cli/arguments.ts'
import { knownDamage, leftOutWarning } from '../../cli/damage.ts'
import { filterOptions, filtersOf, nonEmptyLists, questionsOf, questionsOption } from '../../cli/filters.ts'
import { day, escapeControls, oneLine, pluralize } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { findCircle } from '../../cli/social.ts'
import type { Terminal } from '../../cli/terminal.ts'
import { parseArgument, type Validator, validators } from '../../cli/values/validators.ts'
import type { OutputOf } from '../../client/client.ts'

type Hit = OutputOf<'search.find'>['items'][number]

const question: Validator<string> = {
  what: 'a query of 1 to 100,000 characters',
  parse: (text) => (text.trim() !== '' && text.length <= MAX_PASTED ? text : undefined),
}

const scope: Validator<(typeof searchScopes)[number]> = {
  what: `one of ${searchScopes.join(', ')}`,
  parse: (text) => searchScopes.find((one) => one === text),
}

export const searchCommand = command({
  name: 'search',
  summary: 'finds messages, titles and notes',
  words: 'WORDS…',
  least: 1,
  most: MAX_PASTED,
  options: {
    'in': { type: 'string', value: 'WHERE', takes: scope, summary: 'library (default), posts, messages, people or all' },
    'circle': { type: 'string', value: 'CIRCLE', takes: validators.name, summary: 'only posts and replies in this circle' },
    ...filterOptions,
    ...questionsOption,
    'role': {
      type: 'string',
      multiple: true,
      most: 4,
      value: 'ROLE',
      takes: validators.role,
      summary: 'only messages of user, assistant, system or tool',
    },
    'conversation': { type: 'string', value: 'ID', takes: validators.conversation, summary: 'only in this conversation' },
    'all-words': { type: 'boolean', summary: 'leaves out the nearest matches, and those by meaning' },
    'newest': { type: 'boolean', summary: 'sorts by date instead of relevance' },
    'limit': { type: 'string', value: 'N', takes: validators.amount, summary: 'maximum results (default: 20)' },
    'cursor': {
      type: 'string',
      value: 'CURSOR',
      takes: validators.cursor,
      summary: 'continues from the “next” value of an earlier result',
    },
  },
  examples: [
    ['search sourdough hydration', 'messages with both words'],
    ['search \'"exact phrase"\'', 'the words in this order'],
    ['search postg* --source chatgpt --from 2024', 'prefix search, with filters'],
    ['search -- python -django', 'excludes a word'],
    ['search tag:work rust OR go', 'either word, in conversations with a tag'],
    ['search --in all lighthouse', 'also posts, replies, chat messages and contacts'],
    ['search --in all commit:1a2b3c4', 'the session that made a commit; file:PATH for those that changed a file'],
    ['search --json recipe', 'with IDs and match positions, for scripts'],
  ],
  more: 'Search ignores case and accents and tolerates typos. Emoji match regardless of skin tone.',
  async run({ values, words, context }) {
    const { terminal, signal } = context
    parseArgument('“vivim search”', question, words.join(' '))
    const {
      q,
      prefix: _,
      cursor: from,
      ...rest
    } = parseInput(search['search.find'].input, {
      q: words.join(' '),
      ...filtersOf(values),
      ...questionsOf(values),
      ...(values.in === undefined ? {} : { in: values.in }),
      ...nonEmptyLists({ role: values.role }),
      ...(values.conversation === undefined ? {} : { conversation: values.conversation }),
      ...(values.cursor === undefined ? {} : { cursor: values.cursor }),
      order: values.newest ? 'newest' : 'rank',
    })
    const most = values.limit ?? 20
    await using node = await context.read()
    const circle = values.circle === undefined ? undefined : [await findCircle(node, values.circle, signal)]
    const loose = !values['all-words']
    let meaning: MeaningStatus | undefined
    let total = 0
    let indexing: true | undefined
    let nearest: true | undefined
    const page = await collectPages(
      most,
      async ({ limit, cursor }) => {
        // Prefix matching is only for search-as-you-type.
        const answer = await node.call(
          'search.find',
          { ...rest, circle, q, prefix: false, nearest: loose, meaning: loose, limit, cursor },
          signal,
        )
        total = answer.total
        indexing ??= answer.indexing
        meaning ??= answer.meaning
        nearest = answer.nearest
        return answer
      },
      from,
    )
    if (terminal.json) terminal.printJson({ ...page, total, nearest, indexing, meaning })
    else {
      if (nearest) terminal.say('No single message has all the words. Showing the nearest matches.')
      const aboutMeaning = noteOn(meaning, total === 0 || nearest === true)
      if ((await node.call('computers.list', {}, signal)).incomplete)
        terminal.say('This computer has not synced with your other one, whose newest conversations may be missing.')
      if (indexing && !aboutMeaning) terminal.say('Older posts and messages are still being indexed.')
      for (const { typed, found } of correctionsIn(page.items))
        terminal.say(`“${oneLine(typed)}” also matched a similar spelling: ${oneLine(found.join(', '))}.`)
      const counted = page.items.filter((hit) => (hit.nearest ? nearest : !hit.meaning)).length
      const added = page.items.filter((hit) => hit.meaning && !hit.nearest).length
      const firstLoose = nearest || total === 0 ? -1 : page.items.findIndex((hit) => hit.nearest ?? hit.meaning)
      for (const [at, hit] of page.items.entries()) {
        if (at === firstLoose) terminal.print(terminal.bold('Nearest matches:'))
        for (const line of linesOf(hit, terminal)) terminal.print(line)
      }
      terminal.say(
        total === 0
          ? page.items.length > 0
            ? 'Nothing has these words.'
            : 'Nothing was found.'
          : `${pluralize(counted, 'hit')} of ${total}${added > 0 ? `, and ${added} by meaning` : ''}.${page.items.some(({ social }) => social) ? '' : ' “vivim show ID” shows one.'}`,
      )
      if (aboutMeaning) terminal.say(aboutMeaning)
    }
    const damage = await knownDamage(node, signal)
    if (damage) terminal.say(leftOutWarning('search', damage))
    return 0
  },
})

function noteOn(meaning: MeaningStatus | undefined, lacksWords: boolean): string | undefined {
  const { state, done = 0, total, error } = meaning ?? {}
  if (error) return `Searched by words only. ${errorOf(error).message} “vivim models install search” repairs a damaged model.`
  if (state === 'absent')
    return lacksWords ? '“vivim models install search” adds matches by meaning, in any language.' : undefined
  const progress = total === undefined ? '' : ` (${done} of ${total})`
  if (state === 'paused') return `Indexing by meaning is paused${progress}.`
  return state === 'indexing' ? `Still indexing by meaning${progress}.` : undefined
}

function linesOf(
  { conversation, kind, message, unit, note, role, time, snippet, social, meaning }: Hit,
  look: Terminal,
): string[] {
  const title = social
    ? oneLine(social.title ?? social.person.name)
    : conversation
      ? oneLine(conversation.title ?? 'Untitled')
      : 'Note'
  const facts = [
    conversation?.source,
    social && `@${oneLine(social.person.handle)}`,
    kind === 'message' ? role : kind,
    time === null ? null : day(time),
    meaning && 'by meaning',
  ].filter(Boolean)
  return [
    `${look.bold(title)}  ${look.dim(facts.join(' · '))}`,
    `  ${marked(snippet, look)}`,
    `  ${look.dim(social ? oneLine(social.id) : (unit ?? message ?? conversation?.id ?? note ?? ''))}`,
    '',
  ]
}

function marked({ text, marks }: Hit['snippet'], look: Terminal): string {
  const clean = (part: string) => escapeControls(part.replaceAll(/\s/g, ' '))
  let line = ''
  let at = 0
  for (const [from, to] of marks) {
    line += clean(text.slice(at, from)) + look.bold(clean(text.slice(from, to)))
    at = to
  }
  return line + clean(text.slice(at))
}
