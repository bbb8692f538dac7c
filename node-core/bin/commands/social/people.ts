/** `vivim profile`, `people` and the other commands about people. */

import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import type { Circle } from '../../../contract/api/social/circles.ts'
import {
  MAX_AVATAR_BYTES,
  MAX_BIO_LENGTH,
  MAX_NAME_LENGTH,
  type PersonDetails,
  type Profile,
  type StrangerRequest,
} from '../../../contract/api/social/people.ts'
import { MAX_REASON_LENGTH, type Report } from '../../../contract/api/social/reports.ts'
import { VivimError } from '../../../contract/errors.ts'
import { handle } from '../../../contract/social/person.ts'
import { command } from '../../cli/arguments.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import { nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { fromSchema, textUpTo, validators } from '../../cli/values/validators.ts'

const onOff = (summary: string) =>
  ({
    type: 'string',
    value: 'on|off',
    takes: validators.onOff,
    summary,
  }) as const

const profileLines = (profile: Profile): string[] => [
  nameOf(profile),
  ...(profile.bio ? [oneLine(profile.bio)] : []),
  `${pluralize(profile.followers, 'follower')}, ${profile.following} following${profile.approveFollowers ? '; follows need approval' : ''}`,
]

export function personLine(person: PersonDetails): string {
  const states = [
    { none: 'not following', pending: 'follow requested', accepted: 'following' }[person.following],
    { none: '', pending: 'asks to follow you', accepted: 'follows you' }[person.follower],
    person.muted && 'muted',
    person.blocked && 'blocked',
  ]
  return `${nameOf(person)}: ${states.filter(Boolean).join(', ')}${person.handle.includes('@') ? '' : `  ${oneLine(person.id)}`}`
}

const show = command({
  name: 'profile',
  summary: 'shows your profile',
  examples: [['profile', 'your handle, name and follower count']],
  run: ({ context }) =>
    printResult(
      context,
      (node, signal) => node.call('profile.get', {}, signal),
      ({ profile }) => (profile ? profileLines(profile) : 'You have no profile. “vivim profile set --handle NAME” creates one.'),
    ),
})

const set = command({
  name: 'profile set',
  summary: 'creates or changes your profile',
  options: {
    'handle': {
      type: 'string',
      value: 'NAME',
      takes: fromSchema('up to 30 letters, digits or underscores', handle),
      summary: 'the name in your address, NAME@host',
    },
    'name': { type: 'string', value: 'TEXT', takes: textUpTo(MAX_NAME_LENGTH), summary: 'your display name' },
    'bio': { type: 'string', value: 'TEXT', takes: textUpTo(MAX_BIO_LENGTH), summary: 'a short description' },
    'avatar': { type: 'string', value: 'FILE', takes: validators.file, summary: 'a PNG, JPEG or WebP picture of up to 512 KiB' },
    'no-avatar': { type: 'boolean', summary: 'removes your picture' },
    'approve': onOff('whether new followers need your approval'),
    'discoverable': onOff('whether Fediverse servers may suggest your profile'),
    'indexable': onOff('whether Fediverse servers may include your public posts in their search'),
  },
  examples: [['profile set --handle alice --name Alice', 'creates a profile']],
  more: 'On a node with a public URL, a profile is public and turns on federation for the account.',
  async run({ values: { handle, name, bio, avatar, approve, discoverable, indexable, 'no-avatar': noAvatar }, context }) {
    const picture =
      avatar &&
      (await readFile(avatar).catch((cause: unknown) => {
        throw new VivimError('not-found', `Cannot read ${avatar}.`, { cause })
      }))
    if (picture) {
      // The node would refuse the picture only after the rest of the profile has changed.
      const { readImage } = await import('../../../base/files/index.ts')
      await readImage(Readable.from([picture]), MAX_AVATAR_BYTES, 'A profile picture can be at most 512 KiB.')
    }
    const choices = { approveFollowers: approve, discoverable, indexable }
    return await printResult(
      context,
      async (node, signal) => {
        const saved = await node.call('profile.set', { handle, name, bio, ...choices }, signal)
        if (picture) return await node.upload('profile.set-avatar', {}, Readable.from([picture]), signal)
        return noAvatar ? await node.call('profile.remove-avatar', {}, signal) : saved
      },
      profileLines,
    )
  },
})

const lists = (
  [
    ['people', 'following', 'the people you follow'],
    ['people followers', 'followers', 'your followers'],
    ['people muted', 'muted', 'the people you muted'],
    ['people blocked', 'blocked', 'the people you blocked'],
  ] as const
).map(([name, relation, whom]) =>
  command({
    name,
    summary: `lists ${whom}`,
    options: pageOptions,
    examples: [[name, 'the most recent 20']],
    run: ({ values, context }) =>
      printResult(
        context,
        (node, signal) => readPages(values, (page) => node.call('people.list', { relation, ...page }, signal)),
        pageLines('Nobody.', personLine),
      ),
  }),
)

const changes = (
  [
    ['people find', 'people.lookup', 'looks up a person'],
    ['people remove', 'people.remove-follower', 'removes a follower'],
    ['unfollow', 'people.unfollow', 'stops following a person'],
    ['mute', 'people.mute', 'hides a person’s posts and notifications'],
    ['unmute', 'people.unmute', 'shows a muted person again'],
  ] as const
).map(([name, method, summary]) =>
  command({
    name,
    summary,
    words: 'WHO',
    least: 1,
    examples: [[`${name} bob@example.org`, 'by address; a DID or an invite link also works']],
    run: ({ words: [who = ''], context }) =>
      printResult(context, (node, signal) => node.call(method, { who }, signal), personLine),
  }),
)

const block = command({
  name: 'block',
  summary: 'takes your private posts back from a person, ends follows both ways and refuses their content',
  words: 'WHO',
  least: 1,
  examples: [['block bob@example.org', 'by address; a DID or an invite link also works']],
  more: 'They can still read your public pages, and your replies in other people’s threads.',
  run({ words: [who = ''], context }) {
    let common: Circle[] = []
    return printResult(
      context,
      async (node, signal) => {
        const person = await node.call('people.block', { who }, signal)
        common = (await node.call('circles.list', { member: person.id, limit: 200 }, signal)).items
        return person
      },
      (person) => [
        personLine(person),
        ...common.map(
          ({ name, role }) =>
            `You are both still in the circle ${oneLine(name)}.${role === 'owner' ? ' “vivim circle remove” removes them.' : ''}`,
        ),
      ],
    )
  },
})

const unblock = command({
  name: 'unblock',
  summary: 'removes a block',
  words: 'WHO',
  least: 1,
  examples: [['unblock bob@example.org', 'by address; a DID or an invite link also works']],
  more: 'They get your posts from before the block again, and never those from during it.',
  run: ({ words: [who = ''], context }) =>
    printResult(context, (node, signal) => node.call('people.unblock', { who }, signal), personLine),
})

const requests = command({
  name: 'requests',
  summary: 'lists follow requests and content from strangers',
  options: pageOptions,
  examples: [['requests', 'with the ids to accept or decline']],
  run: ({ values, context }) =>
    printResult(
      context,
      (node, signal) => readPages(values, (page) => node.call('requests.list', page, signal)),
      pageLines(
        'No requests.',
        ({ id, kind, from, text }: StrangerRequest) => `${id}  ${kind}  ${nameOf(from)}  ${oneLine(text)}`,
      ),
    ),
})

const settle = (method: 'requests.accept' | 'requests.decline' | 'reports.resolve', summary: string, done: string) => {
  const name = method.replace('.', ' ')
  return command({
    name,
    summary,
    words: 'ID',
    least: 1,
    examples: [[`${name} ID`, 'by its id in the list']],
    run: ({ words: [id = ''], context }) =>
      printResult(
        context,
        (node, signal) => node.call(method, { id }, signal),
        () => done,
      ),
  })
}

const reportLines = ({ id, from, about, comment, posts, reported = [] }: Report): string[] => [
  `${id}  ${nameOf(from)} reported ${nameOf(about)}`,
  ...[comment, ...posts].filter(Boolean).map((line) => `  ${oneLine(line)}`),
  ...reported.flatMap((post) => (post.text ? `  ${post.id} says: ${oneLine(post.text)}` : [])),
]

const report = command({
  name: 'report',
  summary: 'reports a person to this node’s operator',
  words: 'WHO [POST…]',
  least: 1,
  most: 21,
  options: {
    comment: { type: 'string', value: 'TEXT', takes: textUpTo(2000), summary: 'the reason' },
    forward: { type: 'boolean', summary: 'also tells a Fediverse account’s server, which learns who you are' },
    include: { type: 'boolean', summary: 'shows the text of private posts to the operators' },
  },
  more: 'To report a circle’s post to its moderators, use “vivim circle report”.',
  examples: [['report spam@example.org --comment Advertising --forward', 'tells your operator and their server']],
  run: ({ values, words: [who = '', ...posts], context }) =>
    printResult(
      context,
      (node, signal) => node.call('reports.create', { who, posts, ...values }, signal),
      (filed) => [
        ...reportLines(filed),
        ...(values.forward && !filed.forwarded ? ['Not forwarded: a VIVIM account could read the report itself.'] : []),
      ],
    ),
})

const reports = command({
  name: 'reports',
  summary: 'lists open reports, for the node’s operator',
  options: pageOptions,
  examples: [['reports', 'newest first']],
  run: ({ values, context }) =>
    printResult(
      context,
      (node, signal) => readPages(values, (page) => node.call('reports.list', page, signal)),
      pageLines('No open reports.', reportLines),
    ),
})

const takeDown = command({
  name: 'reports take-down',
  summary: 'takes down a hosted account’s public post or link, and tells its author',
  words: 'POST',
  least: 1,
  options: { reason: { type: 'string', value: 'TEXT', takes: textUpTo(MAX_REASON_LENGTH), summary: 'shown to the author' } },
  examples: [['reports take-down ID --reason Advertising', 'by its id or its web address']],
  run: ({ values, words: [post = ''], context }) =>
    printResult(
      context,
      (node, signal) => node.call('reports.take-down', { post, ...values }, signal),
      () => ['Taken down.'],
    ),
})

export const peopleCommands = [
  show,
  set,
  ...lists,
  ...changes,
  block,
  unblock,
  requests,
  settle('requests.accept', 'accepts a request', 'Accepted.'),
  settle('requests.decline', 'declines a request', 'Declined.'),
  report,
  reports,
  settle('reports.resolve', 'closes a report', 'Closed.'),
  takeDown,
]
