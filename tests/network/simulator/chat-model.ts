/** What the chat simulator knows about each message, and the checks of what the nodes show. */
import assert from 'node:assert/strict'
import type { ChatMessage } from '../../../node-core/contract/api/social/chats.ts'
import { namesOf } from './chance.ts'
import type { Machine } from './machine.ts'

interface Written {
  index: number
  chat: string
  writer: Machine
  /** Those whom the writer's node listed as members. */
  recipients: Machine[]
  /** Also those who were added before the group's owner had seen it. */
  mayRead: Set<Machine>
  /** The last message that the writer had seen. */
  follows: string | undefined
  readers: Set<Machine>
  /** Those who have shown it as deleted for everyone, and those who deleted it with their chat. */
  sawErased: Set<Machine>
  cleared: Set<Machine>
  /** The highest count of deliveries that the writer's node has shown. */
  claimed: number
}

export function createChatModel(machines: readonly Machine[], group: string) {
  const written = new Map<string, Written>()
  /** What each node showed last, oldest first. */
  const shown = new Map<Machine, ChatMessage[]>(machines.map((machine) => [machine, []]))
  const restored = new Set<Machine>()
  /** Those whose disk was lost with changes that were never observed. */
  const unobserved = new Set<Machine>()
  /** Those who left the group at some time, were removed, or whose addition was lost with the owner's disk. */
  const departed = new Set<Machine>()
  const blocks = new Set<string>()
  const wasBlocked = (a: Machine, b: Machine): boolean => blocks.has(a.name + b.name) || blocks.has(b.name + a.name)
  /** Those whom the owner has added, or tried to. */
  const added = new Set<Machine>()
  /** A block refuses the owner's invitation, which the last account needs. */
  const mayNotJoin = (one: Machine): boolean => one === machines.at(-1) && wasBlocked(machines[0] as Machine, one)
  const mayFail = ({ chat, writer }: Written, to: Machine): boolean =>
    wasBlocked(writer, to) || (chat === group && (departed.has(writer) || departed.has(to) || mayNotJoin(to)))
  const copyAt = (machine: Machine, id: string) => shown.get(machine)?.find((one) => one.id === id)

  function checkCopy(machine: Machine, copy: ChatMessage, message: Written, list: readonly ChatMessage[]): void {
    const label = `message ${message.index} at ${machine.name}`
    assert(message.mayRead.has(machine), `Outsider: ${label}`)
    assert(!message.cleared.has(machine), `Deletion undone: ${label} is back in a deleted chat`)
    assert(copy.deleted || !message.sawErased.has(machine), `Deletion undone: ${label} is readable again`)
    assert(list.findIndex(({ id }) => id === message.follows) < list.indexOf(copy), `Wrong order: ${label}`)
    message.readers.add(machine)
    if (copy.deleted) message.sawErased.add(machine)
    message.claimed = Math.max(message.claimed, copy.delivery?.delivered ?? 0)
    for (const { person, state, error } of copy.delivery?.outstanding ?? []) {
      const to = machines.find(({ did }) => did === person.id) as Machine
      assert(state !== 'failed' || mayFail(message, to), `False state: ${label} has failed for ${to.name} with ${error}`)
    }
  }

  return {
    departed,
    shownAt: (machine: Machine): ChatMessage[] => shown.get(machine) ?? [],
    noteBlock: (by: Machine, of: Machine) => blocks.add(by.name + of.name),
    noteWritten({ id, chat }: ChatMessage, writer: Machine, recipients: Machine[]): void {
      written.set(id, {
        index: written.size,
        chat,
        writer,
        recipients,
        mayRead: new Set([writer, ...recipients, ...(chat === group ? added : [])]),
        follows: shown.get(writer)?.findLast((one) => one.chat === chat)?.id,
        readers: new Set(),
        sawErased: new Set(),
        cleared: new Set(),
        claimed: 0,
      })
    },
    noteAdded(owner: Machine, member: Machine): void {
      added.add(member)
      for (const [id, { chat, mayRead }] of written) if (chat === group && !copyAt(owner, id)) mayRead.add(member)
    },
    /** A restored owner gets a later roster back only if a member who has it answers during the hold. */
    async noteLostMembers(owner: Machine): Promise<void> {
      const { members = [] } = owner.node ? await owner.call('chats.get', { chat: group }) : {}
      for (const one of added) if (!members.some(({ id }) => id === one.did)) departed.add(one)
    },
    noteCleared(machine: Machine, chat: string, isCertain: boolean): void {
      for (const [id, message] of written) {
        if (message.chat !== chat || !copyAt(machine, id)) continue
        message.recipients = message.writer === machine ? [] : message.recipients.filter((one) => one !== machine)
        if (isCertain) message.cleared.add(machine)
      }
    },
    noteRestored(machine: Machine): void {
      restored.add(machine)
      if (!machine.node && machine.hasChanged) unobserved.add(machine)
      for (const { sawErased, cleared } of written.values()) for (const set of [sawErased, cleared]) set.delete(machine)
    },

    /** No node shows a state that is false. A claim about a node that is off is checked when it is back. */
    async observe(): Promise<void> {
      for (const machine of machines.filter(({ node, hasChanged }) => node && hasChanged)) {
        machine.hasChanged = false
        const list = (await machine.call('chats.messages', { limit: 200 })).items.filter(({ event }) => !event).reverse()
        shown.set(machine, list)
        for (const copy of list) {
          const message = written.get(copy.id)
          if (message) checkCopy(machine, copy, message, list)
        }
      }
      for (const { index, writer, mayRead, readers, claimed } of written.values()) {
        const possible = [...mayRead].filter(
          (one) => one !== writer && (readers.has(one) || (!one.node && one.hasChanged) || unobserved.has(one)),
        )
        assert(
          claimed <= possible.length,
          `False state: message ${index} is delivered to ${claimed}, not only ${namesOf(possible)}`,
        )
      }
    },

    /** The messages of which a recipient lacks the writer's version. */
    missing: () =>
      [...written].flatMap(([id, message]) => {
        const own = copyAt(message.writer, id)
        const isCurrent = (copy: ChatMessage | undefined) => copy && (restored.has(message.writer) || copy.text === own?.text)
        return message.recipients.flatMap((to) =>
          !own || mayFail(message, to) || isCurrent(copyAt(to, id)) ? [] : { ...message, to, time: own.time },
        )
      }),

    /** Everyone who should have a message has the writer's version of it, and the writer knows that. */
    checkOutcome(isPastResending: (to: Machine, time: number) => boolean = () => false): void {
      for (const [id, message] of written) {
        const { index, writer } = message
        const own = copyAt(writer, id)
        for (const to of own ? message.recipients.filter((one) => !mayFail(message, one)) : []) {
          const copy = copyAt(to, id)
          if (message.readers.has(to) && isPastResending(to, own?.time ?? 0)) continue
          assert(copy, `No convergence: message ${index} is missing at ${to.name}, and shown as ${JSON.stringify(own?.delivery)}`)
          if (!restored.has(writer))
            assert.deepEqual(
              [copy.text, copy.deleted],
              [own?.text, own?.deleted],
              `No convergence: message ${index} at ${to.name}`,
            )
          const lacking = own?.delivery?.outstanding.find(({ person }) => person.id === to.did)
          assert(!lacking, `False state: message ${index} is ${lacking?.state} for ${to.name}, who has it`)
          // A deleted message has no reactions, and a restored writer may have lost the deletion.
          if (restored.has(to) || copy.deleted) continue
          const reactionOf = (one: ChatMessage | undefined) => one?.reactions?.find(({ from }) => from.id === to.did)?.emoji
          assert.equal(reactionOf(own), reactionOf(copy), `No convergence: ${to.name}’s reaction to message ${index}`)
        }
      }
      assert.deepEqual(
        machines.flatMap(({ errors }) => errors),
        [],
      )
    },
  }
}
