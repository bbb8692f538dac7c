/** Runs the programs in docs/examples against the built node. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'

const ANSWER = 'Feed the sourdough twice a day.'
const example = (name: string) => join(import.meta.dirname, '../../docs/examples', name)

const cleanup = new AsyncDisposableStack()
let machine: Machine
let origin: string
const vivim = async (...words: string[]) => (await machine.vivim([...words, '--json'])).json()
beforeAll(async () => {
  machine = cleanup.use(await warmMachine())
  origin = (await machine.serve(['--allow-loopback-peers'])).origin
  await vivim('profile', 'set', '--handle', 'ada')
  await machine.vivim(['import', '-'], { input: `User: How do I keep a starter alive?\n\nAssistant: ${ANSWER}\n` })
})
afterAll(() => cleanup.disposeAsync())

it('shares a search hit through the client generated from the OpenAPI document', async () => {
  await vivim('circle', 'create', 'Family')
  const { token } = await vivim('token', 'create', 'example', '--scope', 'share')
  const env = { VIVIM_URL: origin, VIVIM_TOKEN: token }
  const run = (...more: string[]) =>
    promisify(execFile)(process.execPath, [example('share-answer.ts'), 'sourdough', 'Family', ...more], { env })

  expect((await run()).stdout).toContain(ANSWER)
  expect((await vivim('feed')).items).toEqual([])
  await run('--send')
  await expect.poll(async () => (await vivim('feed')).items).toMatchObject([{ highlight: { text: ANSWER } }])
})
