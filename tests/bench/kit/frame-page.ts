/** The window's responses in this build and in a release, on the same library. The two take turns. */
import { cp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { z } from 'zod'
import { HOUR } from '../../../node-core/contract/durations.ts'
import { makeRepository } from '../../kit/nodes/projects.ts'
import { builtProgram } from '../../kit/nodes/released-node.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { signIn } from '../../screens/sign-in.ts'
import { benchFolder, exists, generatedExport, runFolder } from './exports.ts'
import { median, percentile, rounded, say } from './figures.ts'
import { importInto } from './importing.ts'
import { keystrokes, loads, scrolling } from './page.ts'
import { program, type Served, serve } from './served.ts'
import { afterIdleWork, quiet } from './stored.ts'

/** The highest ratio of each figure. A press without a hover, as on a touch screen, has no target. */
const targets = {
  'press': 1.1,
  'press without hover': undefined,
  'next': 1.1,
  'back': 1.1,
  'keystroke p95': 1.1,
  'scrolling p95': 1.1,
  'home': 1.1,
  'project': 1.1,
}
type Figure = keyof typeof targets
type Samples = Record<Figure, number[]>

const SESSIONS = 200
const LONG_TURNS = 600
const OPENINGS = 3
/** From the pointer's arrival on a row to the press, and from one conversation to the next. */
const HOVER_MS = 200
const READING_MS = 600
const SCROLL_STEPS = 80
const list = z.object({ items: z.array(z.object({ id: z.string() })) })
const sessionList = z.object({ items: z.tuple([z.object({ id: z.string(), projectId: z.string() })]) })

/** One project. Its sessions are older than the chats, and the newest of them is very long. */
function writeSessions(home: string): string {
  const cwd = makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git')
  const answer = (n: number) =>
    `## Step ${n}\n\nThe **cart** now keeps its items when \`total()\` is called twice. ${'The test shows it. '.repeat(12)}\n\n` +
    `- One case passes\n- Another was added\n\n\`\`\`ts\nexport const total = (items: Item[]) => items.length * ${n}\n\`\`\``
  for (let n = 0; n < SESSIONS; n++) {
    const session = claudeSession(home, { cwd, start: Date.UTC(2022, 0) - 200 * HOUR * n })
    const input = { file_path: join(cwd, `src/part-${n % 50}.ts`), old_string: 'before', new_string: 'after' }
    for (let turn = 0; turn < (n === 0 ? LONG_TURNS : 5); turn++)
      session.turn(`Task ${n}.${turn}`, answer(turn), { name: 'Edit', input, result: 'Done.' })
  }
  return join(home, '.claude', 'projects')
}

/** The release imports the library, and this build gets a copy. Both are kept for the next run. */
async function preparedFolders(commit: string, released: string, conversations: number, seed: number) {
  const theirs = join(benchFolder, `ui-${conversations}-${seed}-${commit}`)
  const ours = `${theirs}-upgraded`
  if (!(await exists(theirs))) {
    const file = await generatedExport({ conversations }, seed)
    say(`Importing ${conversations} conversations …`)
    const fresh = await runFolder('ui')
    const node = await serve(fresh, [], undefined, released)
    try {
      await importInto(node, file.path)
      await importInto(node, writeSessions(join(fresh, 'history')))
      await quiet(node)
    } finally {
      await node.stop()
    }
    await rm(ours, { recursive: true, force: true })
    await rename(fresh, theirs)
  }
  if (!(await exists(ours))) await cp(theirs, ours, { recursive: true })
  return { ours, theirs }
}

/** From the next click, or from `history.back()`, to the end of the first frame that shows the conversation's text. */
async function timeUntilText(page: Page, id: string, how: 'hover' | 'click' | 'back'): Promise<number> {
  const row = page.locator(`[data-conversation="${id}"]`)
  await row.scrollIntoViewIfNeeded()
  await page.waitForTimeout(200)
  if (how === 'hover') await row.hover()
  const watch = await page.evaluateHandle(
    ({ id, how }) => {
      const time = new Promise<number>((resolve) => {
        function lookFrom(start: number): void {
          requestAnimationFrame(() => {
            const after = new MessageChannel()
            after.port1.onmessage = () => {
              const texts = [...document.querySelectorAll(`article[id^="unit-${id}"] [data-unit]`)]
              if (texts.some((text) => text.checkVisibility({ visibilityProperty: true }))) resolve(performance.now() - start)
              else lookFrom(start)
            }
            after.port2.postMessage(null)
          })
        }
        if (how === 'hover')
          return addEventListener('click', ({ timeStamp }) => lookFrom(timeStamp), { once: true, capture: true })
        setTimeout(() => {
          lookFrom(performance.now())
          if (how === 'back') history.back()
          else document.querySelector<HTMLElement>(`[data-conversation="${id}"]`)?.click()
        }, 20)
      })
      return { time }
    },
    { id, how },
  )
  if (how === 'hover') {
    await page.waitForTimeout(HOVER_MS)
    await page.mouse.down()
    await page.mouse.up()
  }
  const time = await watch.evaluate(({ time }) => time)
  await page.waitForTimeout(READING_MS)
  return time
}

async function measureOpenings(context: BrowserContext, node: Served, samples: Samples): Promise<void> {
  const page = await context.newPage()
  await page.goto(node.origin)
  await page.locator('[data-conversation]').first().waitFor()
  // The reader's code loads while the library is idle.
  await page.waitForTimeout(1500)
  const { items } = list.parse(JSON.parse((await node.get('/api/v1/conversations?archived=false')).body.toString()))
  const ids = items.map(({ id }) => id)
  for (let n = 0; n < OPENINGS; n++) {
    // Rows are skipped, so that only `next` can have been prefetched as a neighbour.
    const [pressed = '', next = '', , far = ''] = ids.slice(5 * n)
    samples['press'].push(await timeUntilText(page, pressed, 'hover'))
    await page.mouse.move(900, 20)
    samples['next'].push(await timeUntilText(page, next, 'click'))
    samples['back'].push(await timeUntilText(page, pressed, 'back'))
    samples['press without hover'].push(await timeUntilText(page, far, 'click'))
  }
  await page.close()
}

export async function compareWithRelease(browser: Browser, commit: string, conversations: number, seed: number, rounds: number) {
  await using cleanup = new AsyncDisposableStack()
  const released = await builtProgram(commit, { withPage: true })
  const folders = await preparedFolders(commit, released, conversations, seed)
  async function start(folder: string, built: string) {
    const node = cleanup.adopt(await serve(folder, [], undefined, built), (one) => one.stop())
    await afterIdleWork(node)
    const sessions = await node.get('/api/v1/conversations?source=claude-code&limit=1')
    const [long] = sessionList.parse(JSON.parse(sessions.body.toString())).items
    const samples = Object.fromEntries(Object.keys(targets).map((figure) => [figure, [] as number[]])) as Samples
    return { node, long, samples }
  }
  const [ours, theirs] = [await start(folders.ours, program), await start(folders.theirs, released)]
  for (let round = 1; round <= rounds; round++) {
    say(`Round ${round} …`)
    for (const { node, long, samples } of round % 2 ? [ours, theirs] : [theirs, ours]) {
      // Each turn has new connections, because 0.6.0 answers 400 on one that was left unused.
      await using context = await browser.newContext({ viewport: { width: 1280, height: 800 } })
      await signIn(node, await context.newPage())
      const usable = async (path: string, selector: string) =>
        (await loads(context, node.origin + path, 5, selector)).map((one) => one.usable)
      samples['home'].push(...(await usable('/', 'body:has([data-conversation]) [data-home]')))
      samples['project'].push(...(await usable(`/projects/${long.projectId}`, 'main a[href^="/c/"]')))
      await measureOpenings(context, node, samples)
      samples['keystroke p95'].push(...(await keystrokes(context, node.origin, 1)))
      await node.local('POST', `/api/v1/positions/${long.id}`, { index: null })
      samples['scrolling p95'].push(...(await scrolling(context, node.origin, long.id, SCROLL_STEPS)).tasks)
    }
  }
  return (Object.keys(targets) as Figure[]).map((figure) => {
    const of = ({ samples }: typeof ours) =>
      figure.endsWith('p95') ? percentile(samples[figure], 0.95) : median(samples[figure])
    return {
      figure,
      ours: rounded(of(ours)),
      theirs: rounded(of(theirs)),
      ratio: rounded(of(ours) / of(theirs)),
      target: targets[figure],
    }
  })
}
