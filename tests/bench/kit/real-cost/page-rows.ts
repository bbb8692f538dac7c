/** The cost of the UI in a browser: its first screen, and opening a session that is shared. */
import type { Page } from 'playwright-core'
import { CREDENTIAL_RULES } from '../../../../node-core/text/found-credentials.ts'
import { launchChromium } from '../../../kit/browser/chromium.ts'
import { linkOf, signIn } from '../../../screens/sign-in.ts'
import { importInto } from '../importing.ts'
import { program } from '../served.ts'
import { afterIdleWork, quiet } from '../stored.ts'
import { inTurns, sessionFiles } from './library-rows.ts'
import { cpuMs, kept, type Measure, start } from './nodes.ts'

/** Nine in ten sessions are smaller than the shared one. */
const withSharedSession = (sessions: string, built: string): Promise<string> =>
  kept('shared-session', [sessions, built, CREDENTIAL_RULES], async (folder) => {
    await using node = await start(folder, built)
    const files = sessionFiles(sessions)
    await importInto(node, files[Math.floor(files.length * 0.9)])
    await node.call('profile.set', { handle: 'author' })
    const circles = [(await node.call('circles.create', { name: 'Team' })).id]
    const [{ id }] = (await node.call('conversations.list', {})).items
    await node.call('shares.create', { items: [id], include: ['tools'], policy: { circles } })
    await afterIdleWork(node)
  })

export const openingShared: Measure = async ({ sessions, rounds, release }) => {
  await using browser = await launchChromium()
  async function costIn(built: string): Promise<number> {
    await using node = await start(await withSharedSession(sessions, built), built)
    await using context = await browser.newContext({ serviceWorkers: 'block' })
    await signIn(node, await context.newPage())
    const [{ id }] = (await node.call('conversations.list', {})).items
    const page = await context.newPage()
    await quiet(node)
    return await cpuMs(node, async () => {
      await page.goto(`${node.origin}/c/${id}`)
      await page.locator('[data-unit]').first().waitFor()
      await page.getByText('Up to date').waitFor({ state: 'attached' })
    })
  }
  const figures = await inTurns(rounds, { ours: () => costIn(program), against: async () => costIn(await release()) })
  return [{ work: 'The author opens a shared session, against 0.6.0', unit: 'CPU ms', ...figures, target: 0.4 }]
}

const staticBytes = (page: Page): Promise<number> =>
  page.evaluate(() =>
    performance
      .getEntries()
      .filter((entry) => entry instanceof PerformanceResourceTiming)
      .reduce((sum, { name, encodedBodySize }) => sum + (name.includes('/api/') ? 0 : encodedBodySize), 0),
  )

/** Without the service worker, which later fetches the other screens for use offline. */
export const staticFiles: Measure = async ({ sessions }) => {
  await using browser = await launchChromium()
  await using node = await start(await withSharedSession(sessions, program))
  const [{ id }] = (await node.call('conversations.list', {})).items
  const rows = []
  for (const [screen, path] of Object.entries({ 'first screen': '/', 'feed': '/feed', 'reader': `/c/${id}` })) {
    await using context = await browser.newContext({ serviceWorkers: 'block' })
    const page = await context.newPage()
    await page.addInitScript(() => performance.setResourceTimingBufferSize(2000))
    await page.goto((await linkOf(node)).replace('/#', `${path}#`))
    await page.getByRole('navigation').first().waitFor()
    await quiet(node)
    rows.push({
      work: `Static files of the ${screen}, against 0.6 MB`,
      unit: 'bytes',
      ours: await staticBytes(page),
      against: 600_000,
      target: 1,
    })
  }
  return rows
}
