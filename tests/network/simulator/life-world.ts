/** The stores from which an account's life starts. */
import { rmSync } from 'node:fs'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { chatsOf, makeFriends, startComputerWorld } from './computer-world.ts'
import type { Image } from './machine.ts'
import { copyContent } from './own-computers.ts'
import { newFolder } from './world.ts'

export const MACHINES = ['bo', 'cy', 'desktop', 'laptop', 'third']
/** The texts of what Ada may close later, and of the post under which people reply. */
export const [SECRET, GONE, REGRET, QUESTION] = ['Secret', 'Gone', 'Regret', 'Question']
/** A post, and the word that Ada may hide in it. */
export const [GOSSIP, NAME] = ['Gossip about', 'quillwort']

export interface PreparedLife extends Disposable {
  /** In the order of `MACHINES`, by the number of Ada's computers. Her desktop is the home node. */
  readonly images: ReadonlyMap<number, readonly Image[]>
  readonly phrase: string
  readonly ids: {
    /** Ada's circles. Bo is in both, and Cy in the first. */
    readonly circle: string
    readonly oldCircle: string
    readonly chats: Awaited<ReturnType<typeof chatsOf>>
    readonly secret: ConversationId
    readonly gone: ConversationId
    readonly regret: string
    readonly gossip: string
    readonly question: string
  }
}

export async function prepareLife(): Promise<PreparedLife> {
  await using world = startComputerWorld()
  const { machines, start, wait } = world
  const { desktop, bo, circle } = await makeFriends(world)
  const capture = async (title: string) => (await desktop.call('library.capture', { text: `${title}.`, title })).id
  const policy = { circles: [circle] }
  const ids = {
    circle,
    oldCircle: (await desktop.call('circles.create', { name: 'Old' })).id,
    chats: await chatsOf(bo, desktop),
    secret: await capture(SECRET),
    gone: await capture(GONE),
    regret: (await desktop.call('shares.create', { comment: REGRET, policy })).id,
    gossip: (await desktop.call('shares.create', { comment: `${GOSSIP} ${NAME}`, policy })).id,
    question: (await bo.call('shares.create', { comment: QUESTION, policy })).id,
  }
  await desktop.call('circles.invite', { circle: ids.oldCircle, who: bo.did })
  await wait(1000)
  await bo.call('circles.accept', { circle: ids.oldCircle })
  const { phrase } = await desktop.call('account.phrase', {})

  const folder = newFolder()
  const images = new Map<number, Image[]>()
  for (const name of MACHINES.slice(2)) {
    await start(...machines)
    if (name !== desktop.name) {
      const added = await world.addComputer(desktop, name)
      await start(added)
      await copyContent(desktop, added)
    }
    // Confirmations between computers wait for an hour.
    for (const pause of [60_000, 3_700_000, 3_700_000, 60_000]) await wait(pause)
    for (const machine of machines) await machine.stop()
    const ordered = machines.toSorted((a, b) => MACHINES.indexOf(a.name) - MACHINES.indexOf(b.name))
    images.set(
      machines.length - 2,
      ordered.map((machine) => machine.image(folder)),
    )
  }
  return { images, phrase, ids, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
}
