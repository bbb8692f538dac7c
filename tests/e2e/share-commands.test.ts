import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'

it('shares with a circle on another node from the command line', async () => {
  await using cleanup = new AsyncDisposableStack()
  async function user(handle: string) {
    const machine = cleanup.use(await newMachine())
    const { origin } = await machine.serve(['--allow-loopback-peers'])
    const run = async (...args: string[]) => (await machine.done([...args, '--json'])).json()
    await run('profile', 'set', '--handle', handle)
    return { machine, run, address: `${handle}@${new URL(origin).host}` }
  }
  const [ada, bo] = await Promise.all([user('ada'), user('bo')])
  await ada.run('circle', 'create', 'Bakers')
  await ada.run('circle', 'invite', 'Bakers', bo.address)
  await expect.poll(async () => (await bo.run('circle', 'list')).items).toMatchObject([{ state: 'invited' }])
  await bo.run('circle', 'accept', 'bakers')
  await expect.poll(async () => (await bo.run('circle', 'list')).items).toMatchObject([{ state: 'active' }])

  const snippet = await ada.run('capture', 'Order rye from jo@example.org', '--title', 'Flour')
  expect((await ada.machine.done(['share', snippet.id, '--preview'])).stdout).toContain('Order rye from [redacted email]')
  expect((await ada.machine.vivim(['share', snippet.id, '--public'])).code).toBe(2)
  const { id } = await ada.run('share', snippet.id, '--circle', 'Bakers', '--expires', '7d', '--yes')
  await expect
    .poll(async () => (await bo.run('feed')).items)
    .toMatchObject([{ id, text: 'Flour\n\nOrder rye from [redacted email]' }])
  await ada.run('share', 'edit', id, '--deny', 'save', '--yes')
  expect((await ada.machine.done(['share', 'view-as', id, bo.address])).stdout).toMatch(/view: allowed.*save: not-permitted/s)
  for (const word of ['rye', 'Order']) await ada.run('share', 'edit', id, '--redact', word, '--yes')
  await expect
    .poll(async () => (await bo.run('feed')).items)
    .toMatchObject([{ text: 'Flour\n\n[redacted] [redacted] from [redacted email]' }])
  await ada.run('share', 'revoke', id)
  await expect.poll(async () => (await bo.run('feed')).items).toEqual([])
})
