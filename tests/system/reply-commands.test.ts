/** `vivim reply edit` and `vivim reply pin`. */
import { expect, it } from 'vitest'
import { warmMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'

it('pins, edits and unpins a reply, and prints the outcome first', async () => {
  const machine = await warmMachine()
  await using ada = await userOn(machine, 'ada')
  const vivim = async (...words: string[]) => (await machine.done(words)).stdout
  const { id: post } = await ada.call('shares.create', { comment: 'Which day?', policy: { public: true } })
  await vivim('reply', post, 'Any ideas?')
  const { id } = JSON.parse(await vivim('reply', post, 'Monday', '--json'))

  expect(await vivim('reply', 'pin', id)).toMatch(/\(outcome\).*Monday/s)
  expect(await vivim('feed')).toMatch(/Outcome, by .*: Monday/)
  expect(await vivim('feed', 'show', post)).toMatch(/\(outcome\).*Monday.*Any ideas/s)

  expect(await vivim('reply', 'edit', id, 'Tuesday')).toMatch(/\(edited\).*Tuesday/s)
  expect(await vivim('feed', 'show', post)).toMatch(/Any ideas.*Tuesday/s)

  await vivim('reply', 'pin', id)
  await vivim('reply', 'pin', id, '--undo')
  expect(await vivim('feed')).not.toContain('Outcome')
})
