/** A node lists no missing files while it rebuilds, so a move must not count it as complete. */
import { expect, it } from 'vitest'
import { type Move, moveAccount } from '../../../node-core/bin/client/move.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

it('does not finish an account move until the destination has rebuilt its library tables from the event log', async () => {
  await using cleanup = new AsyncDisposableStack()
  const node = cleanup.adopt(await socialNode(), (one) => one.close())
  const setPosition = (position: number | null) =>
    node.context.writer.execute([{ sql: "UPDATE projection SET position = ? WHERE name = 'library'", parameters: [position] }])
  const { instance } = await node.call('status.get', {})
  const origin = 'https://host.example'
  // One node plays both sides, which are therefore paired and have the same log.
  const call = (name: Parameters<typeof node.call>[0], input: never) =>
    name === 'nodes.list' ? { items: [{ id: 'host', instance, url: origin }] } : node.call(name, input)
  const sides = { local: { call }, host: { call, origin } } as unknown as Pick<Move, 'local' | 'host'>

  await setPosition(0)
  const stop = new AbortController()
  const move = (signal: AbortSignal) => moveAccount({ ...sides, direction: 'from-host', signal, onProgress: () => stop.abort() })
  await expect(move(stop.signal)).rejects.toMatchObject({ name: 'AbortError' })

  await setPosition(null)
  expect(await move(new AbortController().signal)).toMatchObject({ node: 'host' })
})
