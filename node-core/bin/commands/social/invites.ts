/** `vivim connect`, `invite` and `follow`: from a fresh install to a connected friend. */

import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { did } from '../../../contract/api/fields.ts'
import type { FriendInvite } from '../../../contract/api/social/invites.ts'
import { VivimError } from '../../../contract/errors.ts'
import { findInvite } from '../../../contract/social/invite-text.ts'
import { command } from '../../cli/arguments.ts'
import { formatDateTime } from '../../cli/format.ts'
import { chooseEarlierPosts, earlierPostsOption } from '../../cli/sharing/earlier-posts.ts'
import { phoneWarnings } from '../../cli/sharing/invite.ts'
import { findCircle, nameOf, pageLines, printResult } from '../../cli/social.ts'
import { fromSchema, textUpTo, validators } from '../../cli/values/validators.ts'
import { afterSignUp, connectCommand, reachTexts } from './connect.ts'
import { deltaChatCommands } from './delta-chat.ts'
import { personLine } from './people.ts'

const aDid = fromSchema('a DID from “vivim connect help”', did)
const onOff = (summary: string) => ({ type: 'string', value: 'on|off', takes: validators.onOff, summary }) as const

const help = command({
  name: 'connect help',
  summary: 'offers your help to friends, or answers their offers',
  options: {
    friends: onOff('relays and holds messages for the people you follow'),
    accept: { type: 'string', value: 'DID', takes: aDid, summary: 'accepts a friend’s offer' },
    decline: { type: 'string', value: 'DID', takes: aDid, summary: 'declines a friend’s offer' },
  },
  examples: [
    ['connect help --friends on', 'on a node that is reachable and usually online'],
    ['connect help', 'lists the offers that you have not answered'],
  ],
  run: ({ values: { friends, accept, decline }, context }) =>
    printResult(
      context,
      async (node, signal) => {
        const offers = (await node.call('help-offers.list', {}, signal)).items
        if (decline && (decline === accept || !offers.some(({ id }) => id === decline)))
          throw new VivimError('not-found', 'There is no such offer.')
        // Only this call can still be refused, so it comes first.
        if (accept) await node.call('help-offers.answer', { id: accept, accept: true }, signal)
        if (decline) await node.call('help-offers.answer', { id: decline, accept: false }, signal)
        if (friends !== undefined) await node.call('network.configure', { helpFriends: friends }, signal)
        const { helpFriends, reachability } = await node.call('network.status', {}, signal)
        return { helpFriends, reachability, ...(await node.call('help-offers.list', {}, signal)) }
      },
      ({ helpFriends, reachability, items }) => [
        !helpFriends
          ? 'You are not helping friends.'
          : reachability === 'public'
            ? 'You are helping your friends.'
            : 'You will help your friends once this node has a public address.',
        ...items.map(({ id, person }) => `${nameOf(person)} offers to help: ${id}`),
      ],
    ),
})

const invite = command({
  name: 'invite',
  summary: 'prints a link by which others can find you',
  options: {
    once: { type: 'boolean', summary: 'for one person, for 7 days: you then follow each other' },
    circle: { type: 'string', value: 'CIRCLE', takes: textUpTo(200), summary: 'with --once: the person also joins this circle' },
    ...earlierPostsOption,
    phone: { type: 'boolean', summary: 'with --once: also prints a link for a friend who uses Delta Chat' },
    long: { type: 'boolean', summary: 'the long link, which older versions of VIVIM need' },
  },
  examples: [
    ['invite --once --circle Family', 'a friend then runs “vivim follow LINK”'],
    ['invite', 'a link for anyone, which grants no access'],
  ],
  more: 'The link holds your DID, handle and addresses. The long link also holds your public key and this device’s name.',
  async run({ values: { once, circle, long, phone, 'earlier-posts': withEarlier }, context: { terminal, signal, connect } }) {
    if (withEarlier && !circle) {
      terminal.say('--earlier-posts needs --circle.')
      return 2
    }
    if (phone && !once) {
      terminal.say('--phone needs --once.')
      return 2
    }
    if ((circle && !once) || (long && once)) {
      terminal.say(long && once ? 'A one-time invite has no long form.' : '--circle needs --once.')
      return 2
    }
    await using node = await connect()
    const id = circle && (await findCircle(node, circle, signal))
    const earlierPosts = id ? await chooseEarlierPosts({ terminal, signal }, node, id, withEarlier) : undefined
    // Signing up starts with the first profile, and a link that is made before it ends names no mailbox.
    await afterSignUp(node, signal)
    const result = once
      ? await node.call('invites.create', { circle: id, earlierPosts, phone }, signal)
      : await node.call('delivery.invite', {}, signal)
    if (terminal.json) terminal.printJson(result)
    else terminal.print('shortLink' in result && !long ? result.shortLink : result.link)
    if ('id' in result) {
      if (result.phoneLink && !terminal.json) terminal.print(result.phoneLink)
      for (const line of phoneWarnings(result)) terminal.say(line)
    }
    if (!result.reachable) terminal.say(`${reachTexts[result.reach]} Then make a new link.`)
    return 0
  },
})

const inviteLine = ({ id, state, expires, usedBy }: FriendInvite): string =>
  `${id}  ${usedBy ? `used by ${nameOf(usedBy)}` : state === 'open' ? `open until ${formatDateTime(expires)}` : state}`

const list = command({
  name: 'invite list',
  summary: 'lists your one-time invites',
  examples: [['invite list', 'with the ids to revoke']],
  run: ({ context }) =>
    printResult(context, (node, signal) => node.call('invites.list', {}, signal), pageLines('No invites.', inviteLine)),
})

const revoke = command({
  name: 'invite revoke',
  summary: 'cancels a one-time invite',
  words: 'ID',
  least: 1,
  examples: [['invite revoke ID', 'by its id in the list']],
  run: ({ words: [id = ''], context }) =>
    printResult(context, (node, signal) => node.call('invites.revoke', { id }, signal), inviteLine),
})

/** A file that happens to have a person's name is not meant. Error: `not-found` for a missing HTML file. */
async function isFile(who: string): Promise<boolean> {
  if (/^(https?|did):/.test(who) || !/[./\\]/.test(who)) return false
  if ((await stat(who).catch(() => undefined))?.isFile()) return true
  if (/\.html?$/i.test(who)) throw new VivimError('not-found', `There is no file ${who}.`)
  return false
}

const follow = command({
  name: 'follow',
  summary: 'follows a person',
  words: 'WHO',
  least: 1,
  options: { ask: { type: 'boolean', summary: 'asks the inviter to accept you even if the invite is used or has expired' } },
  examples: [
    ['follow bob@example.org', 'by address or DID'],
    ['follow "PASTED MESSAGE"', 'by the invite link in it'],
    ['follow shared.html', 'by the invite in a shared file, whose post enters your feed'],
  ],
  run: ({ words: [who = ''], values: { ask }, context }) =>
    printResult(
      context,
      async (node, signal) => {
        const found = findInvite(who)
        if (!found && !(await isFile(who))) return await node.call('people.follow', { who }, signal)
        const { id, state, oneWay, mailed, post, asked } = await (found
          ? node.call('invites.accept', { text: found.link, ask }, signal)
          : node.upload('shares.accept-file', { ask }, createReadStream(who), signal))
        if (post) context.terminal.say(`The post ${post} is in your feed.`)
        if (asked) context.terminal.say('They have been asked. You will be connected if they accept.')
        else if (state !== 'connected')
          context.terminal.say(
            mailed
              ? 'Your request is on its way. You will be connected after your friend has been online.'
              : 'Waiting for your friend to come online. The node keeps trying.',
          )
        if (oneWay) context.terminal.say('This link works one way. To be friends, ask them to follow you back.')
        return { ...(await node.call('people.get', { person: id }, signal)), post }
      },
      personLine,
    ),
})

export const inviteCommands = [connectCommand, help, invite, list, revoke, follow, ...deltaChatCommands]
