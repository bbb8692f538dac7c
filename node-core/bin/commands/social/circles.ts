/** `vivim circle`. */

import { assignableRole, type Circle, type CircleDetail } from '../../../contract/api/social/circles.ts'
import type { feed } from '../../../contract/api/social/feed.ts'
import type { Output } from '../../../contract/method.ts'
import { circleVisibility } from '../../../contract/social/policy.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import type { Values } from '../../cli/options.ts'
import { chooseEarlierPosts, earlierPostsOption } from '../../cli/sharing/earlier-posts.ts'
import { findCircle, nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { oneOf, validators } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'
import { anonymousPostCommands } from './anonymous-posts.ts'
import { circleModerationCommands } from './circle-moderation.ts'

const lineOf = ({ id, name, state, role, memberCount }: Circle): string =>
  `${id}  ${oneLine(name)}  ${state === 'active' ? role : state}, ${pluralize(memberCount, 'member')}`
const waitingVerbs = { invite: 'inviting', assign: 'changing the role of', remove: 'removing' } as const
const detailLines = (circle: CircleDetail): string[] => [
  lineOf(circle),
  ...circle.members.map(({ person, role, state }) => `  ${nameOf(person)}  ${state === 'active' ? role : state}`),
  ...(circle.openLinks > 0 ? [`  ${pluralize(circle.openLinks, 'unused invite link')}`] : []),
  ...circle.waiting.map(({ action, person }) => `Waiting for the owner: ${waitingVerbs[action]} ${nameOf(person)}`),
  ...(circle.can.includes('share') && !circle.confirmed
    ? ['You can read and post. The others see your posts after the owner has next opened VIVIM.']
    : []),
]

const withCircle = (
  context: Context,
  name: string,
  ask: (node: NodeClient, circle: string, signal: AbortSignal) => Promise<CircleDetail | object>,
): Promise<0> =>
  printResult(
    context,
    async (node, signal) => ask(node, await findCircle(node, name, signal), signal),
    (result) => ('members' in result ? detailLines(result) : 'Done.'),
  )

type PostCounts = Output<(typeof feed)['feed.count-posts']>

/** Runs a change that takes posts away, and says how many. They are counted first, because they go with the change. */
function withEffects(
  context: Context,
  { name, who }: { name: string; who?: string },
  change: (node: NodeClient, circle: string, signal: AbortSignal) => Promise<CircleDetail | object>,
  describe: (counts: PostCounts) => string,
): Promise<0> {
  let effects: string[] = []
  return printResult(
    context,
    async (node, signal) => {
      const circle = await findCircle(node, name, signal)
      const { state, members } = await node.call('circles.get', { circle }, signal)
      const member = members.find(({ person }) => [person.id, person.handle].includes(who?.replace(/^@/, '') ?? ''))
      if (state === 'active' && (member || !who)) {
        const counts = await node.call('feed.count-posts', { circle, person: member?.person.id }, signal)
        effects = [describe(counts), ...(counts.hasOlder ? ['Older posts were not counted, and are affected too.'] : [])]
      }
      return await change(node, circle, signal)
    },
    (result) => [...effects, ...('members' in result ? detailLines(result) : ['Done.'])],
  )
}
const circleLoses = ({ written, replies }: PostCounts, whose: string): string =>
  `The circle loses ${pluralize(written, 'post')} of ${whose}, with ${replies} ${replies === 1 ? 'reply' : 'replies'}.`
const endings = {
  leave: (counts: PostCounts) => `You lose ${pluralize(counts.readable, 'post')}. ${circleLoses(counts, 'yours')}`,
  delete: ({ readable, written }: PostCounts) =>
    `The circle had ${pluralize(readable + written, 'post')}. Each author keeps their own.`,
}

const settingOptions = {
  'visibility': {
    type: 'string',
    value: 'LEVEL',
    takes: oneOf(circleVisibility.options),
    summary: 'secret (default), private or visible',
  },
  'history': { type: 'string', value: 'on|off', takes: validators.onOff, summary: 'whether new members get earlier shares' },
  'anonymous': { type: 'string', value: 'on|off', takes: validators.onOff, summary: 'whether members may post anonymously' },
  'rotate-days': { type: 'string', value: 'N', takes: validators.amount, summary: 'replaces the key at this age' },
} as const
const settingsOf = ({ visibility, history, anonymous, 'rotate-days': days }: Values<typeof settingOptions>) => ({
  visibility,
  history,
  anonymous,
  rotateDays: days,
})

const simple = (verb: string, method: 'get' | 'accept' | 'leave' | 'rotate' | 'delete', summary: string): Command =>
  command({
    name: `circle ${verb}`,
    summary,
    words: 'CIRCLE',
    least: 1,
    options: {},
    examples: [[`circle ${verb} Family`, 'by name or id']],
    run({ words: [name = ''], context }) {
      const ask = (node: NodeClient, circle: string, signal: AbortSignal) => node.call(`circles.${method}`, { circle }, signal)
      return method === 'leave' || method === 'delete'
        ? withEffects(context, { name }, ask, endings[method])
        : withCircle(context, name, ask)
    },
  })

const pinning = (verb: 'pin' | 'unpin'): Command =>
  command({
    name: `circle ${verb}`,
    summary: `${verb}s a post in a circle that you own`,
    words: 'CIRCLE POST',
    least: 2,
    options: {},
    examples: [[`circle ${verb} Family POST`, '“vivim feed” shows the ids']],
    run: ({ words: [name = '', id = ''], context }) =>
      withCircle(context, name, (node, circle, signal) => node.call(`feed.${verb}`, { id, circle }, signal)),
  })

const roleOption = {
  role: {
    type: 'string',
    value: 'ROLE',
    takes: oneOf(assignableRole.options),
    summary: 'admin, moderator, member (default) or viewer',
  },
} as const

export const circleCommands: readonly Command[] = [
  command({
    name: 'circle create',
    summary: 'creates a circle',
    words: 'NAME',
    least: 1,
    options: settingOptions,
    examples: [['circle create Family', 'a secret circle']],
    run: ({ words: [name = ''], values, context }) =>
      printResult(context, (node, signal) => node.call('circles.create', { name, ...settingsOf(values) }, signal), lineOf),
  }),
  command({
    name: 'circle list',
    summary: 'lists your circles and invitations',
    options: pageOptions,
    examples: [['circle list', 'with your role in each']],
    run: ({ values, context }) =>
      printResult(
        context,
        (node, signal) => readPages(values, (page) => node.call('circles.list', page, signal)),
        pageLines('No circles yet.', lineOf),
      ),
  }),
  simple('show', 'get', 'lists a circle’s members'),
  command({
    name: 'circle invite',
    summary: 'invites a person',
    words: 'CIRCLE WHO',
    least: 2,
    options: { ...roleOption, ...earlierPostsOption },
    examples: [['circle invite Family bo@example.org --role viewer', 'WHO can also be a DID or an invite link']],
    more: 'The person gets the member list and every post from now on, even before they accept. A former member returns without their earlier posts.',
    run: ({ words: [name = '', who = ''], values: { role = 'member', 'earlier-posts': withEarlier }, context }) =>
      withCircle(context, name, async (node, circle, signal) => {
        const earlierPosts = await chooseEarlierPosts(context, node, circle, withEarlier)
        return node.call('circles.invite', { circle, who, role, earlierPosts }, signal)
      }),
  }),
  simple('accept', 'accept', 'accepts an invitation'),
  command({
    name: 'circle set-role',
    summary: 'changes a member’s role',
    words: 'CIRCLE WHO',
    least: 2,
    options: roleOption,
    examples: [['circle set-role Family bo@example.org --role viewer', 'WHO can also be a DID or an invite link']],
    more: 'Making someone a viewer takes their posts out of the circle.',
    run({ words: [name = '', who = ''], values: { role = 'member' }, context }) {
      const ask = (node: NodeClient, circle: string, signal: AbortSignal) =>
        node.call('circles.set-role', { circle, who, role: assignableRole.parse(role) }, signal)
      return role === 'viewer'
        ? withEffects(context, { name, who }, ask, (counts) => circleLoses(counts, 'theirs'))
        : withCircle(context, name, ask)
    },
  }),
  command({
    name: 'circle remove',
    summary: 'removes a member and replaces the circle’s key',
    words: 'CIRCLE WHO',
    least: 2,
    options: {},
    examples: [['circle remove Family bo@example.org', 'they lose the circle’s posts, and theirs leave the circle']],
    run: ({ words: [name = '', who = ''], context }) =>
      withEffects(
        context,
        { name, who },
        (node, circle, signal) => node.call('circles.remove', { circle, who }, signal),
        (counts) =>
          `They lose ${pluralize(counts.readable, 'post')}. ${circleLoses(counts, 'theirs')} Any that you cannot see leave too.`,
      ),
  }),
  command({
    name: 'circle edit',
    summary: 'changes a circle’s settings',
    words: 'CIRCLE',
    least: 1,
    options: { name: { type: 'string', value: 'NAME', takes: validators.name, summary: 'a new name' }, ...settingOptions },
    examples: [['circle edit Family --history on', 'new members get earlier shares']],
    run: ({ words: [name = ''], values, context }) =>
      withCircle(context, name, (node, circle, signal) =>
        node.call('circles.edit', { circle, name: values.name, ...settingsOf(values) }, signal),
      ),
  }),
  pinning('pin'),
  pinning('unpin'),
  ...circleModerationCommands,
  ...anonymousPostCommands,
  simple('rotate', 'rotate', 'replaces a circle’s key'),
  simple('leave', 'leave', 'leaves a circle or declines an invitation'),
  simple('delete', 'delete', 'deletes a circle that you own'),
]
