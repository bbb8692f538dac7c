/** Records an account with a friend and an own phone on Delta Chat, the profiles of both phones, and unused phone links. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { befriendPhone, deltaChatPhone, pairPhone } from '../kit/mail/delta-chat.ts'
import { connectedToMail, exchanged, trusting, until } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { saveStore } from './scenario.ts'

/** Bea has two shares on her phone, and has confirmed only the first. Her second reply to it waits at the relay. */
export async function recordDeltaChat(target: string, machine: Machine): Promise<void> {
  await mkdir(target)
  await using relay = await mailRelay()
  relay.rules.rate.burst = 100
  await using ada = await userOn(await trusting([relay], machine), 'ada', undefined, { mail: true })
  await connectedToMail(ada, 1)
  await using bea = await deltaChatPhone('Bea', relay)
  await using own = await deltaChatPhone('Ada’s phone', relay)

  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  const { friend, chat } = await befriendPhone(ada, bea, { circle })
  const paired = await pairPhone(ada, own)
  const { id: post } = await ada.call('shares.create', { comment: 'Before the upgrade', policy: { circles: [circle] } })
  const share = await bea.gets('Before the upgrade')
  await bea.reply(share, 'First reply')
  await until(async () => (await ada.call('feed.thread', { id: post })).replies.length === 1)
  const { phoneLink = '' } = await ada.call('invites.create', { circle, phone: true })
  const { link: againLink } = await ada.call('delta-chat.reinvite', { id: friend })
  const { id: unread } = await ada.call('shares.create', { comment: 'Not yet read', policy: { circles: [circle] } })
  await bea.gets('Not yet read')
  const { address } = await ada.call('delta-chat.status', {})
  await exchanged(ada, [relay])
  await ada.stop()
  await bea.reply(share, 'Waiting at the relay')
  await relay.drained()

  saveStore(ada, join(target, 'ada.tar.gz'))
  await bea.save(join(target, 'friend.tar.gz'))
  await own.save(join(target, 'own-phone.tar.gz'))
  const made = {
    time: Date.now(),
    address,
    circle,
    post,
    unread,
    againLink,
    friend,
    chat,
    ownPhone: paired,
    relay: relay.snapshot(),
  }
  await writeFile(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  await writeFile(join(target, 'phone-link.txt'), `${phoneLink}\n`)
}
