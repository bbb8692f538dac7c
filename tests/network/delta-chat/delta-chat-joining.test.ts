/** Joins that do not go straight through. Each phone is Delta Chat's real core, and the node's clock is months behind theirs. */
import { expect, it } from 'vitest'
import { befriendPhone, type Phone } from '../../kit/mail/delta-chat.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { withPhoneFriends } from '../../kit/mail/phone-friends.ts'
import { publish, replyTexts } from '../../kit/social/feed.ts'

const world = withPhoneFriends(300)
const { relays, status, newPhone, newFriend, quiet } = world

const requests = async () => (await world.ada.call('requests.list', {})).items
const friendNames = async () => (await status()).friends.map(({ person }) => person.name)
const sentBy = ({ addresses }: Phone) =>
  relays.flatMap(({ submitted }) => submitted.filter(({ from }) => addresses.includes(from)))
async function acceptRequest(expected: object): Promise<void> {
  await soon(requests).toMatchObject([expected])
  await world.ada.call('requests.accept', { id: (await requests())[0]?.id ?? '' })
}

/** Steps 1 and 2. The phone is then off, and the node's answer waits for it. */
async function beginJoin(phone: Phone, comment: string) {
  const { ada } = world
  const { id, invite } = await ada.call('shares.invite', { comment, phone: true })
  await ada.stop()
  const chat = await phone.open(invite.phoneLink ?? '')
  await soon(() => sentBy(phone).length).toBe(1)
  await world.drained()
  await phone.stop()
  await ada.start()
  await soon(() => world.mailsTo(phone).length).toBe(2)
  await quiet()
  return { id, chat, link: invite.phoneLink ?? '', first: sentBy(phone)[0]?.from ?? '' }
}

/** The phone reads the share and sends step 3, which expires while the node is off. */
async function loseThirdStep(phone: Phone, comment: string) {
  const join = await beginJoin(phone, comment)
  await world.ada.stop()
  await phone.start()
  const share = await phone.gets(comment)
  await soon(() => sentBy(phone).length).toBeGreaterThan(1)
  await world.expireMail()
  world.passDays(22)
  return { ...join, share }
}

it('lets a phone join that has tapped an unanswered link before', async () => {
  const { id: cancelled, phoneLink = '' } = await world.ada.call('invites.create', { phone: true })
  await world.ada.call('invites.revoke', { id: cancelled })
  const bea = await newPhone('Bea')
  await bea.open(phoneLink)
  const { id, invite } = await world.ada.call('shares.invite', { comment: 'Second try', phone: true })
  await bea.open(invite.phoneLink ?? '')
  await bea.reply(await bea.gets('Second try'), 'Now it works')
  await soon(() => replyTexts(world.ada, id)).toEqual(['Now it works'])
})

it('lets a phone join that sends step 3 from its other relay', async () => {
  const phone = await newPhone('Cy')
  const { id, first } = await beginJoin(phone, 'Two relays')
  for (const { rules } of relays) rules.recipient = (_, { from }) => (from === first ? '451 4.3.0 Try later' : undefined)
  await phone.start()
  await phone.reply(await phone.gets('Two relays'), 'From the other one')
  await soon(() => replyTexts(world.ada, id)).toEqual(['From the other one'])
  expect(sentBy(phone).filter(({ from }) => from === first)).toHaveLength(1)
  expect(await requests()).toEqual([])
})

it('asks the author about a phone that replies after its step 3 has expired, and keeps the reply meanwhile', async () => {
  const phone = await newPhone('Di')
  const { id, share } = await loseThirdStep(phone, 'Three weeks ago')
  await phone.reply(share, 'Still waiting')
  await world.ada.start()
  await soon(requests).toHaveLength(1)
  await quiet()
  expect([await replyTexts(world.ada, id), (await status()).unfinished]).toEqual([[], []])
  await acceptRequest({ kind: 'phone', from: { name: 'Di' }, text: 'Three weeks ago' })
  await soon(() => replyTexts(world.ada, id)).toEqual(['Still waiting'])
  await world.ada.call('feed.reply', { id, text: 'Sorry' })
  await phone.gets('Sorry')
  expect((await phone.texts()).filter((text) => text.includes('Three weeks ago'))).toHaveLength(1)
})

it('tells the author of an unfinished join, which tapping the link again finishes', async () => {
  const phone = await newPhone('Ed')
  const { link } = await loseThirdStep(phone, 'Unfinished')
  await world.ada.start()
  expect((await status()).unfinished).toHaveLength(1)
  await phone.open(link)
  await soon(friendNames).toContain('Ed')
  await soon(async () => (await status()).unfinished).toEqual([])
})

it('gives a phone with an expired link nothing until the author accepts', async () => {
  const phone = await newPhone('Flo')
  const { invite } = await world.ada.call('shares.invite', { comment: 'Too late', phone: true, days: 1 })
  world.passDays(2)
  await phone.open(invite.phoneLink ?? '')
  await soon(requests).toHaveLength(1)
  await quiet()
  expect([world.mailsTo(phone).length, await phone.texts()]).toEqual([1, []])
  await acceptRequest({ kind: 'phone', from: { name: 'Flo' } })
  await phone.gets('Too late')
})

it('gives a friend’s name, circles and shares to their new profile once the author confirms it', async () => {
  const { ada } = world
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  const { phone: old, friend, chat } = await newFriend('Gil', { circle })
  await ada.call('delta-chat.rename', { id: friend, name: 'Grandpa' })
  const id = await publish(ada, 'For the family', { circles: [circle] })
  const revoked = await publish(ada, 'Taken back', { circles: [circle] })
  await old.gets('Taken back')
  await ada.call('shares.revoke', { share: revoked })
  await old.loses('Taken back')

  const phone = await newPhone('Gilbert')
  await phone.open((await ada.call('delta-chat.reinvite', { id: friend })).link)
  await soon(requests).toHaveLength(1)
  await publish(ada, 'Before the confirmation', { people: [friend] })
  await old.gets('Before the confirmation')
  expect(await phone.texts()).toEqual([])

  await acceptRequest({ kind: 'phone-again', from: { id: friend }, text: 'Gilbert' })
  await phone.reply(await phone.gets('For the family'), 'Back again')
  await soon(async () => (await ada.call('feed.thread', { id })).replies).toMatchObject([
    { author: { id: friend, name: 'Grandpa' } },
  ])
  await phone.gets('Before the confirmation')
  expect(await phone.find('Taken back')).toBeUndefined()
  expect((await status()).friends.find(({ person }) => person.id === friend)?.circles).toEqual([circle])
  await old.send(chat, { text: 'From the old phone' })
  await soon(async () => (await status()).refused.map(({ reason }) => reason)).toContain('not-accepted')
})

it('deletes shares on a friend’s old phone too, and warns until that phone has been online', async () => {
  const { ada } = world
  const { phone: old, friend, chat } = await newFriend('Ida')
  const people = [friend]
  const [earlier, later] = [await publish(ada, 'Revoked before', { people }), await publish(ada, 'Revoked after', { people })]
  const notTold = () =>
    Promise.all([earlier, later].map(async (share) => (await ada.call('shares.get', { share })).notTold?.total))
  for (const text of ['Revoked before', 'Revoked after']) await old.gets(text)
  await old.stop()
  await ada.call('shares.revoke', { share: earlier })
  await quiet()
  await world.expireMail()
  world.passDays(22)

  const phone = await newPhone('Ida')
  await phone.open((await ada.call('delta-chat.reinvite', { id: friend })).link)
  await acceptRequest({ kind: 'phone-again' })
  await phone.gets('Revoked after')
  await ada.call('shares.revoke', { share: later })
  await phone.loses('Revoked after')
  const next = await publish(ada, 'Only for the new phone', { people })
  await phone.reply(await phone.gets('Only for the new phone'), 'Got it')
  await soon(() => replyTexts(ada, next)).toEqual(['Got it'])
  expect(await notTold()).toEqual([1, 1])

  await old.start()
  await old.loses('Revoked after')
  await old.send(chat, { text: 'Back on the old phone' })
  await old.loses('Revoked before')
  await quiet()
  world.passDays(1)
  await old.send(chat, { text: 'Still here' })
  await soon(notTold).toEqual([undefined, undefined])
  expect(await old.find('Only for the new phone')).toBeUndefined()
})

it.for(['before', 'after'])(
  'asks about a second phone that taps a link %s the first has joined, and keeps its messages',
  async (when) => {
    const { ada } = world
    const [first, second] = [await newPhone(`First ${when}`), await newPhone(`Second ${when}`)]
    const { link } = await beginJoin(first, `One link ${when}`)
    const finishFirst = async () => {
      await first.start()
      await soon(friendNames).toContain(`First ${when}`)
      await quiet()
    }
    if (when === 'after') await finishFirst()
    const chat = await second.open(link)
    await soon(requests).toHaveLength(1)
    if (when === 'before') await finishFirst()
    await second.send(chat, { text: `Me too, ${when}` })
    await quiet()
    const chatTexts = async () => (await ada.call('chats.messages', {})).items.map(({ text }) => text)
    expect([await second.find('One link'), await chatTexts()]).toEqual([
      undefined,
      expect.not.arrayContaining([`Me too, ${when}`]),
    ])

    await acceptRequest({ kind: 'phone', from: { name: `Second ${when}` } })
    await soon(chatTexts).toContain(`Me too, ${when}`)
    await second.gets(`One link ${when}`)
    expect(await friendNames()).toEqual(expect.arrayContaining([`First ${when}`, `Second ${when}`]))
  },
)

it('lets a friend who has the key use a second link without asking for the key', async () => {
  const { phone, friend } = await newFriend('Hal')
  await quiet()
  const before = world.mailsTo(phone).length
  expect((await befriendPhone(world.ada, phone)).friend).toBe(friend)
  await quiet()
  expect(world.mailsTo(phone)).toHaveLength(before + 1)
})
