/** The home of someone who has friends, stars and two days of agents' sessions. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { HOUR } from '../../node-core/contract/durations.ts'
import { importInto } from '../bench/kit/importing.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import type { Stage } from './nodes.ts'
import { at, type Scene } from './scene.ts'

/** Hours ago, folder, prompt and closing answer. */
const sessions = [
  [
    2,
    'shop',
    'Why is the cart’s total wrong after a refund?',
    'Refunds were subtracted twice. The total now counts each refund once.',
  ],
  [24, 'shop', 'Speed up the product search', 'The search now uses an index on the name, and no longer reads every product.'],
  [25, 'shop', 'Send receipts as PDF files', 'Receipts are now attached to the order’s email as a PDF.'],
  [
    26,
    'tea-timer',
    'Keep the timer running when the screen locks',
    'The timer now stores its end time, so it survives a locked screen.',
  ],
] as const

async function fillHome({ node, talks }: Stage): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'vivim-sessions-'))
  for (const [hours, folder, prompt, answer] of sessions) {
    const cwd = `/code/${folder}`
    const edit = { file_path: `${cwd}/main.ts`, old_string: 'before', new_string: 'after' }
    claudeSession(home, { cwd, start: Date.now() - hours * HOUR }).turn(prompt, answer, {
      name: 'Edit',
      input: edit,
      result: 'Done.',
    })
  }
  await importInto(node, join(home, '.claude', 'projects')).finally(() => rm(home, { recursive: true }))
  const trip = talks.get('Three days in Lisbon, slowly')
  const { items } = JSON.parse((await node.get(`/api/v1/conversations/${trip}/units`)).body.toString())
  await node.local('POST', `/api/v1/positions/${trip}`, { index: 4 })
  await node.local('POST', '/api/v1/stars', { target: items.find(({ role }: { role: string }) => role === 'assistant').message })
}

export const homeScenes: readonly Scene[] = [
  {
    name: 'social-home',
    node: 'social',
    whole: true,
    async play(page, stage) {
      await stage.once('home', () => fillHome(stage))
      await at(page, stage, '/overview')
      await page.locator('[data-home]').getByText('survives a locked screen').waitFor()
      await page.getByRole('region', { name: 'From your friends' }).waitFor()
    },
  },
]
