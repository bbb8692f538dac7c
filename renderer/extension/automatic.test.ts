import { beforeEach, expect, it, vi } from 'vitest'

const stored: Record<string, unknown> = {}
const action = { setBadgeBackgroundColor() {}, setTitle() {}, setBadgeText: vi.fn() }
vi.stubGlobal('chrome', {
  action,
  permissions: { contains: async () => true },
  storage: { local: { get: async () => stored, set: async (values: object) => Object.assign(stored, values) } },
})
const captureTab = vi.fn()
vi.doMock('./save.ts', () => ({ captureTab }))
const { noteOutcome, saveAutomatically } = await import('./automatic.ts')

const saved = { saved: { id: 'one', messages: 7 }, origins: [] }
const badge = () => action.setBadgeText.mock.lastCall?.[0].text
const fetch = vi.fn(async (_: string, __: RequestInit) => new Response())
beforeEach(() => {
  Object.assign(stored, { claude: { isOn: true }, connection: { address: 'http://127.0.0.1:1', token: 'token' } })
  vi.stubGlobal('fetch', fetch.mockClear())
  captureTab.mockReset().mockResolvedValue(saved)
})

it('reads no tab of a site that is not turned on', async () => {
  expect(await saveAutomatically('grok', 1)).toBe('off')
  expect(captureTab).not.toHaveBeenCalled()
})

it.each([
  ['the conversation', { fault: 'challenge' }],
  ['a file', { ...saved, refusal: { fault: 'challenge' } }],
])('stops all tabs at a challenge on %s, tells the node, and resumes after a save by click', async (_, outcome) => {
  captureTab.mockResolvedValueOnce(outcome)
  await Promise.all([saveAutomatically('claude', 1), saveAutomatically('claude', 2)])
  expect(captureTab).toHaveBeenCalledOnce()
  expect(badge()).toBe('!')
  expect(fetch.mock.lastCall?.[1].body).toBe(JSON.stringify({ site: 'claude', stopped: 'challenge' }))

  await noteOutcome('claude', saved)
  expect(await saveAutomatically('claude', 1)).toBe('saved')
  expect(badge()).toBe('7')
})

it('stops after three failures in a row, and does not count a stopped node as one', async () => {
  const failed = { fault: 'site-failed' }
  const outcomes = [failed, failed, saved, failed, { fault: 'stopped' }, failed, failed]
  for (const outcome of [...outcomes, saved]) {
    captureTab.mockResolvedValue(outcome)
    await saveAutomatically('claude', 1)
  }
  expect(captureTab).toHaveBeenCalledTimes(outcomes.length)
})

it('never stops at a rate limit, and tells the tab how long to wait', async () => {
  captureTab.mockResolvedValue({ fault: 'rate-limit', waitMs: 45_000 })
  for (let n = 0; n < 4; n++) expect(await saveAutomatically('claude', 1)).toEqual({ waitMs: 45_000 })
  expect(badge()).toBe('…')
  expect(stored['claude']).toEqual({ isOn: true })
})
