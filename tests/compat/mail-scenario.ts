/** Records three accounts that know each other only through mailboxes, and the mail that waits for them at their relay. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { connectedToMail, exchanged, session, trusting, until } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { saveStore } from './scenario.ts'

/** Bo is a member of Ada's circle. Cy has used an invite to it, and Ada's answer waits in his mailbox. */
export async function recordMail(
  target: string,
  newMachine: () => Promise<Machine>,
  cleanup: AsyncDisposableStack,
): Promise<ProcessNode[]> {
  await mkdir(target)
  const relay = cleanup.use(await mailRelay())
  const visit = (node: ProcessNode, work?: () => Promise<unknown>): Promise<void> => session(node, [relay], work)
  async function user(handle: string): Promise<ProcessNode> {
    const node = cleanup.use(await userOn(await trusting([relay], await newMachine()), handle, undefined, { mail: true }))
    await connectedToMail(node, 1)
    return node
  }
  async function invited(handle: string, text: string): Promise<ProcessNode> {
    const node = await user(handle)
    await node.call('invites.accept', { text })
    await until(async () => (await node.call('invites.connections', {})).items[0]?.mailed === true)
    await node.stop()
    return node
  }

  const ada = await user('ada')
  const { id: circle } = await ada.call('circles.create', { name: 'Sailors' })
  const invite = async (): Promise<string> => (await ada.call('invites.create', { circle })).link
  const [forBo, forCy, unused] = [await invite(), await invite(), await invite()]
  await ada.stop()
  const bo = await invited('bo', forBo)
  for (const node of [ada, bo, ada, bo]) await visit(node)

  const transcript = claudeSession(join(ada.machine.folder, 'home'))
  transcript.turn('Why are there tides?', 'The moon pulls. '.repeat(4000))
  await ada.start()
  await ada.machine.done(['import', transcript.path])
  const items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
  const { id: updatedPost } = await ada.call('shares.create', { items, policy: { circles: [circle] } })
  async function addTurn(answer: string): Promise<void> {
    transcript.turn('And then?', answer)
    await ada.machine.done(['share', 'update', updatedPost, '--yes'])
  }
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  await ada.call('chats.send', { chat, text: 'Hello Bo' })
  await addTurn('Two.')
  await exchanged(ada, [relay])
  await ada.stop()
  await visit(bo, () => bo.call('chats.send', { chat, text: 'Hello Ada' }))
  const cy = await invited('cy', forCy)

  await ada.start()
  await exchanged(ada, [relay])
  await addTurn('Three.')
  const { id: waitingPost } = await ada.call('shares.create', { comment: 'While Cy is invited', policy: { circles: [circle] } })
  await ada.call('chats.send', { chat, text: 'Waiting at the relay' })
  await exchanged(ada, [relay])
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  const { phrase } = await ada.call('account.phrase', {})
  await ada.stop()

  for (const [name, node] of Object.entries({ ada, bo, cy })) saveStore(node, join(target, `${name}.tar.gz`))
  const made = { time: Date.now(), circle, chat, updatedPost, waitingPost, phrase, relay: relay.snapshot() }
  await writeFile(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  await writeFile(join(target, 'invite.txt'), `${unused}\n`)
  return [ada, bo, cy]
}
