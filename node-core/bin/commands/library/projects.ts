/** `vivim project`: lists, creates, renames and merges projects, moves conversations, and sets rules. */

import { type Project, type ProjectChange, projectRules, type Question } from '../../../contract/api/library/projects.ts'
import { VivimError } from '../../../contract/errors.ts'
import { sourceFacts } from '../../../contract/library/sources.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import { chooseConversations, selectionOptions } from '../../cli/selection.ts'
import { agrees } from '../../cli/sharing/confirm.ts'
import { findCircle } from '../../cli/social.ts'
import { validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'

const MAX_CONVERSATIONS = 1000
/** The entries are in the assistants' settings, so they cannot be named as tokens are. */
const MCP_WARNING = 'An assistant with “vivim mcp --project ID” can read whatever joins that project.'
const SESSIONS_WARNING = 'This is a repository’s project, so assistants that read coding sessions can also read its web chats.'

export async function findProject(node: NodeClient, wanted: string, signal: AbortSignal): Promise<string> {
  const { items } = await node.call('projects.list', {}, signal)
  const [found, other] = items.filter(({ id, name }) => id === wanted || name?.toLowerCase() === wanted.toLowerCase())
  if (!found) throw new VivimError('not-found', `There is no project “${wanted}”. “vivim project list” names them.`)
  if (other) throw new VivimError('bad-request', 'Several projects have that name. Use the id from “vivim project list”.')
  return found.id
}

function effectLines({ shares, widened, madePrivate, unanswered }: ProjectChange): string[] {
  return [
    ...widened.map(
      ({ name, conversations }) => `The token “${oneLine(name)}” can now read ${pluralize(conversations, 'more conversation')}.`,
    ),
    ...(madePrivate > 0
      ? [`${pluralize(madePrivate, 'conversation')} became private. An agent with a shell can still run “vivim show”.`]
      : []),
    ...(unanswered ? [`${unanswered} of them may belong elsewhere. Decide with “vivim project questions”.`] : []),
    ...(shares.length > 0
      ? ['These shares stay live until you run “vivim share revoke ID”. One that is scheduled or waits for consent is held back:']
      : []),
    ...shares.map(({ id, title }) => `  ${id}  ${oneLine(title ?? 'Untitled')}`),
  ]
}

/** Makes a change, and reports its effects. No option skips the question, because an agent could pass that option. */
async function apply(
  context: Context,
  change: (confirmation: { preview?: true; lift?: boolean }) => Promise<ProjectChange>,
  done: string,
  { regroups = false } = {},
): Promise<0> {
  const { terminal } = context
  const { liftsPrivate, lifted } = await change({ preview: true })
  if (liftsPrivate && !terminal.interactive) throw new VivimError('lifts-private')
  const question = `Lift Private from ${pluralize(lifted, 'conversation')}? Assistants and tokens can then read what it hid.`
  if (liftsPrivate && !(await agrees(context, question))) throw new VivimError('cancelled', 'Nothing was changed.')
  const effects = await change({ lift: liftsPrivate })
  const sessions = effects.project?.repositories.length ? [SESSIONS_WARNING] : []
  const warning = regroups && effects.project?.rule !== 'private' ? [...sessions, MCP_WARNING] : []
  terminal.report(effects, [done, ...effectLines(effects), ...warning].join('\n'))
  return 0
}

function describe({ id, name, conversations, rule, repositories, folders, services }: Project): string {
  const places = new Set([
    ...repositories.map(({ remote, folder }) => remote ?? folder),
    ...folders,
    ...services.map(({ source }) => source),
  ])
  const facts = [pluralize(conversations, 'conversation'), ...(rule === 'usual' ? [] : [rule]), ...places]
  return `${id}  ${oneLine(name ?? '(no name)')}  ${oneLine(facts.join(' · '))}`
}

const list = command({
  name: 'project list',
  summary: 'lists projects, the most recently active first',
  options: {},
  examples: [['project list', 'with their ids, rules and repositories']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('projects.list', {}, signal)
    if (terminal.json) terminal.printJson(page)
    else {
      for (const project of page.items) terminal.print(describe(project))
      if (page.items.length === 0)
        terminal.say('No projects yet. Import an agent’s sessions, or run “vivim project create NAME”.')
      if (page.items.some(({ name }) => name === null)) terminal.say('Name a project with “vivim project rename ID NAME”.')
    }
    return 0
  },
})

const create = command({
  name: 'project create',
  summary: 'creates an empty project and prints its id',
  words: 'NAME',
  least: 1,
  most: 1,
  options: {},
  examples: [['project create Thesis', 'then fill it with “vivim project move”']],
  async run({ words: [name = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const project = await node.call('projects.create', { name }, signal)
    if (terminal.json) terminal.printJson(project)
    else terminal.print(project.id)
    return 0
  },
})

const rename = command({
  name: 'project rename',
  summary: 'renames a project',
  words: 'PROJECT NAME',
  least: 2,
  most: 2,
  options: {},
  examples: [['project rename shop-api Shop', 'PROJECT is a name or an id']],
  async run({ words: [wanted = '', name], context }) {
    await using node = await context.connect()
    const project = await findProject(node, wanted, context.signal)
    return await apply(context, (how) => node.call('projects.update', { project, name, ...how }, context.signal), 'Renamed.')
  },
})

const merge = command({
  name: 'project merge',
  summary: 'merges a project into another, permanently',
  words: 'PROJECT INTO',
  least: 2,
  most: 2,
  options: {},
  examples: [['project merge shop-web Shop', 'later sessions of shop-web go to Shop too']],
  async run({ words: [wanted = '', target = ''], context }) {
    await using node = await context.connect()
    const [project, into] = [await findProject(node, wanted, context.signal), await findProject(node, target, context.signal)]
    return await apply(context, (how) => node.call('projects.merge', { project, into, ...how }, context.signal), 'Merged.', {
      regroups: true,
    })
  },
})

const move = command({
  name: 'project move',
  summary: 'moves conversations into a project',
  words: '[ID…]',
  most: MAX_CONVERSATIONS,
  options: {
    ...selectionOptions,
    to: { type: 'string', value: 'PROJECT', takes: validators.name, summary: 'the project’s name or id' },
    back: { type: 'boolean', summary: 'returns them to the projects that they were imported into' },
  },
  examples: [['project move ID --to Thesis', 'importing it again keeps it there']],
  async run({ values, words, context }) {
    const { to, back } = values
    if ((to === undefined) === !back) throw new VivimError('bad-request', 'Give either --to PROJECT or --back.')
    const choose = chooseConversations(context, values, words, 'Move')
    await using node = await context.connect()
    const project = to === undefined ? null : await findProject(node, to, context.signal)
    const conversations = await choose(node)
    return await apply(
      context,
      (how) => node.call('projects.move', { conversations, project, ...how }, context.signal),
      'Moved.',
      { regroups: true },
    )
  },
})

const setRule = command({
  name: 'project rule',
  summary: 'sets a project’s rule: usual, private or offer',
  words: 'PROJECT RULE',
  least: 2,
  most: 2,
  options: { circle: { type: 'string', value: 'CIRCLE', takes: validators.name, summary: 'links the project to this circle' } },
  examples: [
    ['project rule diary private', 'hides it from assistants and tokens, and refuses new shares'],
    ['project rule Shop offer --circle Team', 'lists its quiet sessions for you to share'],
  ],
  async run({ values, words: [wanted = '', given], context }) {
    const rule = projectRules.find((one) => one === given)
    if (!rule) throw new VivimError('bad-request', 'The rule must be usual, private or offer.')
    await using node = await context.connect()
    const project = await findProject(node, wanted, context.signal)
    const circle = values.circle && (await findCircle(node, values.circle, context.signal))
    return await apply(
      context,
      (how) => node.call('projects.update', { project, rule, circle, ...how }, context.signal),
      `The rule is now “${rule}”.`,
    )
  },
})

const setPrivate = command({
  name: 'project private',
  summary: 'makes single conversations private',
  words: '[ID…]',
  most: MAX_CONVERSATIONS,
  options: { ...selectionOptions, lift: { type: 'boolean', summary: 'lifts Private instead, after a question in a terminal' } },
  examples: [['project private ID', 'hides it from assistants and tokens, and refuses new shares']],
  async run({ values, words, context }) {
    const { lift } = values
    const choose = chooseConversations(context, values, words, lift ? 'Lift Private from' : 'Make private')
    await using node = await context.connect()
    const input = { conversations: await choose(node), private: !lift }
    const done = lift ? 'Done. Those of a private project or folder, and copies of private ones, stay private.' : 'Done.'
    return await apply(context, (how) => node.call('projects.set-private', { ...input, ...how }, context.signal), done)
  },
})

function questionLine({ id, reason, place = '', source, project, conversations, newest }: Question): string {
  const title = `“${newest.title ?? 'Untitled'}”`
  const sessions = `${pluralize(conversations, 'session')}, the newest ${title}`
  const text = {
    place: `${place} may belong to “${project?.name ?? project?.id}” (${pluralize(conversations, 'conversation')})`,
    folders: `${title} worked in too many folders to check`,
    original: `${title} copies a conversation that may be private`,
    deleted: `${title} copies a conversation that was deleted`,
    unplaced: `It is not known where ${sourceFacts.find((one) => one.source === source)?.name} ran (${sessions})`,
    unreadable: `${place} could not be read, and may be a clone of a private project (${sessions})`,
    download: `${place} was imported from your downloads folder (${pluralize(conversations, 'conversation')})`,
  }[reason]
  return `${id}  ${oneLine(text)}`
}

const questions = command({
  name: 'project questions',
  summary: 'lists what assistants cannot read until you answer',
  options: {},
  examples: [['project questions', 'then decide with “vivim project answer”']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('projects.questions', {}, signal)
    terminal.report(page, page.items.map(questionLine).join('\n') || 'There are no questions.')
    if (page.items.length > 0 && !terminal.json)
      terminal.say(
        'Assistants cannot read these. “vivim project answer ID” makes one private, and with --lift lets them read it.',
      )
    return 0
  },
})

const answer = command({
  name: 'project answer',
  summary: 'keeps private what a question is about',
  words: 'ID',
  least: 1,
  most: 1,
  options: { lift: { type: 'boolean', summary: 'lifts Private instead, after a question in a terminal' } },
  examples: [['project answer ID --lift', 'it does not belong to the private project']],
  async run({ values: { lift }, words: [question = ''], context }) {
    await using node = await context.connect()
    return await apply(
      context,
      (how) => node.call('projects.answer', { question, private: !lift, ...how }, context.signal),
      lift ? 'Done.' : 'Done. Assistants and tokens cannot read it, and it cannot be shared.',
    )
  },
})

export const projectCommands: readonly Command[] = [list, create, rename, merge, move, setRule, setPrivate, questions, answer]
