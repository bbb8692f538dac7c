/** Records an account with two computers, a restored member whose post is held, and the mail that waits for each of them. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { connectedToMail, exchanged, session, trusting, until } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { followNode } from '../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { saveStore } from './scenario.ts'

/**
 * Ada owns a circle, and Bo is in it. At the end, an update from Ada's desktop waits for her laptop, and the summary of the
 * restored Bo waits for her desktop.
 */
export async function recordComputers(
  target: string,
  newMachine: (options?: { bare: boolean }) => Promise<Machine>,
  cleanup: AsyncDisposableStack,
): Promise<ProcessNode[]> {
  await mkdir(target)
  const relay = cleanup.use(await mailRelay())
  async function user(handle: string, machine: Machine): Promise<ProcessNode> {
    // That address cannot be reached, so the nodes have only mail.
    const settings = { mail: true, publicUrl: 'https://127.0.0.1:1' }
    const node = cleanup.use(await userOn(await trusting([relay], machine), handle, undefined, settings))
    await connectedToMail(node, 1)
    return node
  }

  const desktop = await user('ada', await newMachine())
  const bo = await user('bo', await newMachine())
  const { id: circle } = await desktop.call('circles.create', { name: 'Climbers' })
  await bo.call('invites.accept', { text: (await desktop.call('invites.create', { circle })).link })
  await until(async () => (await bo.call('circles.list', {})).items[0]?.confirmed === true)
  const { id: chat } = await desktop.call('chats.open', { who: bo.did })
  await desktop.call('chats.send', { chat, text: 'Hello Bo' })
  await until(async () => (await bo.call('chats.list', {})).items.length === 1)
  for (const node of [bo, desktop]) await exchanged(node, [relay])
  const [backup, phraseFile] = [join(target, 'backup.vivim'), join(target, 'phrase.txt')]
  await bo.machine.done(['backup', backup])
  await writeFile(phraseFile, `${(await bo.call('account.phrase', {})).phrase}\n`)
  await bo.stop()

  const second = await newMachine()
  await followNode(second, desktop.machine, desktop.origin)
  const laptop = await user('ada', second)
  await until(async () => (await desktop.call('computers.list', {})).items.length === 1)
  await laptop.stop()

  const items = [(await desktop.call('library.capture', { text: 'Chalk keeps hands dry.' })).id]
  const invited = await desktop.call('shares.invite', { items, comment: 'For someone new' })
  const { html } = await desktop.call('shares.invite-file', { link: invited.invite.link })
  await writeFile(join(target, 'invite-file.html.gz'), gzipSync(html))
  const { id: desktopPost } = await desktop.call('shares.create', { comment: 'From the desktop', policy: { circles: [circle] } })
  await until(async () => (await desktop.call('delivery.status', {})).pending === 0)
  const { link: pairingLink } = await desktop.call('pairings.create', {})
  await desktop.stop()

  const third = await newMachine({ bare: true })
  await third.done(['restore', backup, '--phrase-file', phraseFile])
  const restored = await user('bo', third)
  await restored.stop()
  let heldPost = ''
  await session(restored, [relay], async () => {
    heldPost = (await restored.call('shares.create', { comment: 'Held', policy: { circles: [circle] } })).id
    if ((await restored.call('reconcile.status', {})).held.length !== 1) throw new Error('The circle is not held.')
  })

  for (const [name, node] of Object.entries({ desktop, laptop, bo: restored })) saveStore(node, join(target, `${name}.tar.gz`))
  const made = { time: Date.now(), circle, chat, desktopPost, heldPost, invitedPost: invited.id, pairingLink }
  await writeFile(join(target, 'made.json.gz'), gzipSync(JSON.stringify({ ...made, relay: relay.snapshot() })))
  return [desktop, laptop, bo, restored]
}
