/** The desktop app's life: started once, its window and its node come back, and it ends with its store closed. */
import { readdirSync } from 'node:fs'
import { constants, getPriority } from 'node:os'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchApp } from '../electron/launch-app.ts'
import type { LaunchedApp } from '../electron/launched.ts'
import { importInto, storeRuns } from '../kit/desktop/desktop-store.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { leaveOut, setUpWith } from '../kit/requires.ts'

let app: LaunchedApp
setUpWith('desktop', async (cleanup) => {
  app = cleanup.use(
    await launchApp({
      prepare: (place) => importInto(place, writeExport(place.folder, 'openwebui', { seed: 31, conversations: 6 }).path),
    }),
  )
})

const rows = (page: Page) => page.getByRole('region', { name: 'Conversations' }).locator('[data-conversation]')
/** The first window's page as it is now. */
const shown = async (): Promise<Page> => {
  const page = await app.firstWindow()
  await rows(page).first().waitFor()
  return page
}

describe('the desktop app', () => {
  it('shows the library in a window', async () => {
    const page = await shown()
    expect(await app.urlOf(page)).toBe('app://vivim/')
    expect(await rows(page).count()).toBeGreaterThan(3)
    expect((await app.drive.windows()).map(({ visible }) => visible)).toEqual([true])
  })

  it('runs every thread of its node process at below-normal CPU priority', async (test) => {
    if (process.platform !== 'linux') leaveOut(test, 'the system prefers the window in front on its own')
    await shown()
    const threads = `/proc/${await app.nodePid()}/task`
    const foremost = () => Math.min(...readdirSync(threads).map((thread) => getPriority(Number(thread))))
    await expect.poll(foremost).toBeGreaterThanOrEqual(constants.priority.PRIORITY_BELOW_NORMAL)
  })

  it('focuses the existing window, and exits the new process, when launched a second time', async () => {
    await shown()
    const [window] = await app.drive.windows()
    await app.drive.minimizeWindow(window?.id ?? 0)
    expect(await app.secondInstance()).toBe(0)
    await expect.poll(() => app.drive.windows()).toMatchObject([{ mode: 'normal', visible: true, focused: true }])
  })

  it('enters and leaves full screen from its menu', async (test) => {
    if (app.kind !== 'stand-in' && process.platform === 'darwin') leaveOut(test, 'the system itself does what that item says')
    for (const mode of ['fullscreen', 'normal']) {
      await app.drive.clickMenu(['menu-view', 'togglefullscreen'])
      await expect.poll(() => app.drive.windows()).toMatchObject([{ mode }])
    }
  })

  it('restarts its node process after a kill, so that the open window can still load a conversation', async () => {
    const page = await shown()
    const before = await app.nodePid()
    await app.kill('node')
    // The page asks the new node: what it shows then was not there before.
    await rows(page).first().click()
    await page.locator('[data-unit]').first().waitFor()
    expect(await app.nodePid()).not.toBe(before)
    await page.goBack()
  })

  it('reloads a window after its renderer crashes', async () => {
    await shown()
    await app.kill('renderer')
    expect(await rows(await shown()).count()).toBeGreaterThan(3)
    expect(await app.drive.windows()).toHaveLength(1)
  })

  it('closes its store on quit, and reopens it at the next start', async () => {
    expect(storeRuns(app)).toBe(true)
    expect(await app.quit()).toBe(0)
    expect(storeRuns(app)).toBe(false)
    const { folder } = app
    await using again = await launchApp({ folder })
    const page = await again.firstWindow()
    await rows(page).first().waitFor()
    const node = await again.nodePid()
    expect(node).toBeGreaterThan(0)
    await again.kill('main')
    await expect.poll(() => alive(node ?? 0)).toBe(false)
    // The node has only a second to close its store. `desktop-node.test.ts` checks that it does, without that deadline.
  })

  it('quits with exit code 0 after “lock everything” has stopped its node', async () => {
    await using locked = await launchApp({ folder: app.folder })
    const page = await locked.firstWindow()
    await rows(page).first().waitFor()
    await locked.drive.clickTrayMenu(0, ['lock-everything'])
    await page.getByRole('heading', { level: 1, name: 'Everything is locked' }).waitFor()
    await expect.poll(() => locked.nodePid()).toBeUndefined()
    expect(await locked.quit()).toBe(0)
  })
})

function alive(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}
