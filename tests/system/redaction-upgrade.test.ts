/** A share that 0.8.0 made hides more than today's rules would. It shows that only after a new preview. */
import { cpSync, rmSync } from 'node:fs'
import { expect, it, vi } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'

vi.setConfig({ testTimeout: 300_000 })

it('keeps an author hidden that 0.8.0 hid, until a preview is accepted', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.8.0'])
  await using machine = await newMachine()
  const before = await userOn(old, 'ada')
  const text = 'My script\nAuthor: Ilse Brambati\nTel: 612 345 678 or <b>612</b> 345 678'
  const { id } = await before.call('library.capture', { title: 'Script', text })
  const { id: circle } = await before.call('circles.create', { name: 'Crew' })
  const create = async () => (await before.call('shares.create', { items: [id], policy: { circles: [circle] } })).id
  const [edited, updated, previewed] = [await create(), await create(), await create()]
  await before.stop()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })

  const { call } = await userOn(machine, 'ada')
  const textOf = async (share: string) => JSON.stringify((await call('shares.get', { share })).content?.units)
  await call('shares.edit', { share: edited, comment: 'Look' })
  await call('shares.update', {
    share: updated,
    replace: true,
    digest: (await call('shares.preview-update', { share: updated })).digest,
  })
  for (const share of [edited, updated]) expect(await textOf(share)).toMatch(/^(?!.*(?:Brambati|345)).*My script/)

  const { digest } = await call('shares.preview', { share: previewed, comment: 'Look' })
  await call('shares.edit', { share: previewed, comment: 'Look', digest })
  expect(await textOf(previewed)).toContain('Ilse Brambati')
})
