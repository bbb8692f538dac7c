/** Measurements on a new node: a tap on a mark of a long share, the feed against another build, and a project's page. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { z } from 'zod'
import { HOUR } from '../../../node-core/contract/durations.ts'
import { conversation, raw } from '../../kit/exports/chatgpt.ts'
import { makeRepository } from '../../kit/nodes/projects.ts'
import { claudeSession } from '../../kit/social/sessions.ts'
import { signIn } from '../../screens/sign-in.ts'
import { median } from './figures.ts'
import { importInto } from './importing.ts'
import { loads } from './page.ts'
import { program, type Served, serve } from './served.ts'
import { quiet } from './stored.ts'

const TURNS = 200
const TAPS = 20
const POSTS = 60
const people = ['Gareth Pembleton', 'Miriam Okafor', 'Daniel Weber', 'Sofia Marino']
const withId = z.object({ id: z.string() })

export async function newNode(cleanup: AsyncDisposableStack, browser: Browser, built = program) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-bench-pages-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const node = cleanup.adopt(await serve(folder, [], ['--port', '0'], built), (one) => one.stop())
  const context = cleanup.use(await browser.newContext({ viewport: { width: 1280, height: 800 } }))
  await signIn(node, await context.newPage())
  await node.local('POST', '/api/v1/profile', { handle: 'ada' })
  return { folder, node, context }
}
const post = async (node: Served, path: string, body: object): Promise<string> =>
  withId.parse(JSON.parse((await node.local('POST', `/api/v1/${path}`, body)).body.toString())).id

/** Milliseconds from each tap to the frame after the one that shows its result, and until the share can be sent again. */
export async function measureTaps(browser: Browser): Promise<{ shown: number[]; confirmed: number[]; marks: number }> {
  await using cleanup = new AsyncDisposableStack()
  const { folder, node, context } = await newNode(cleanup, browser)
  const messages = Array.from({ length: 2 * TURNS }, (_, n) => {
    const name = people[(n >> 1) % people.length]
    const text =
      n % 2
        ? `Tell **${name}** this.\n\n${'Keep the letter short and kind. '.repeat(12)}`
        : `My colleague ${name} asked about day ${n}.`
    return raw(`m${n}`, { content_type: 'text', parts: [text] }, { author: { role: n % 2 ? 'assistant' : 'user' } })
  })
  await writeFile(join(folder, 'conversations.json'), JSON.stringify([conversation(messages)]))
  await importInto(node, join(folder, 'conversations.json'))
  await quiet(node)
  const page = await context.newPage()
  await page.goto(node.origin)
  await page.locator('a[href^="/c/"]').first().click()
  await page.getByRole('button', { name: 'Share', exact: true }).first().click()
  await page.getByRole('checkbox', { name: 'Public' }).check()
  const share = page.getByRole('dialog').locator('button:enabled', { hasText: /^Share$/ })
  const marks = page.locator('[data-find]')
  const [shown, confirmed]: [number[], number[]] = [[], []]
  await share.waitFor()
  for (let tap = 0; tap < TAPS; tap++) {
    await page.waitForTimeout(500)
    const start = performance.now()
    shown.push(
      await marks.nth(tap % 4).evaluate(async (mark: HTMLElement) => {
        const [before, from] = [mark.ariaPressed, performance.now()]
        mark.click()
        do await new Promise(requestAnimationFrame)
        while (mark.ariaPressed === before)
        await new Promise(requestAnimationFrame)
        return performance.now() - from
      }),
    )
    await share.waitFor()
    confirmed.push(performance.now() - start)
  }
  return { shown, confirmed, marks: await marks.count() }
}

/** Milliseconds until the feed is usable in this build and in `other`, which take turns. Every third post has replies. */
export async function measureFeedAgainst(
  browser: Browser,
  other: string,
  rounds: number,
): Promise<[ours: number[], theirs: number[]]> {
  await using cleanup = new AsyncDisposableStack()
  const both = [await newNode(cleanup, browser), await newNode(cleanup, browser, other)]
  for (const { node } of both) {
    for (let n = 0; n < POSTS; n++) {
      const id = await post(node, 'shares', { comment: `post number ${n}`, policy: { public: true } })
      for (let reply = 0; n % 3 === 0 && reply < 3; reply++) await post(node, `feed/${id}/replies`, { text: `reply ${reply}` })
    }
    await quiet(node)
  }
  const times: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++)
    for (const [at, { node, context }] of both.entries())
      times[at]?.push(...(await loads(context, `${node.origin}/feed`, 1, 'main article[data-post]')).map(({ usable }) => usable))
  return times
}

/** Milliseconds until the library, and the page of a project with `sessions` sessions, show their conversations. They take turns. */
export async function measureProject(browser: Browser, sessions: number, rounds: number) {
  await using cleanup = new AsyncDisposableStack()
  const { folder, node, context } = await newNode(cleanup, browser)
  const home = join(folder, 'history')
  const cwd = makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git')
  for (let n = 0; n < sessions; n++) {
    const session = claudeSession(home, { cwd, start: Date.now() - 8 * HOUR * (n + 1) })
    const input = { file_path: join(cwd, `src/part-${n % 50}.ts`), old_string: 'before', new_string: 'after' }
    for (let turn = 0; turn < 5; turn++)
      session.turn(`Task ${n}.${turn}`, 'It works now.', { name: 'Edit', input, result: 'Done.' })
  }
  await importInto(node, join(home, '.claude', 'projects'))
  await quiet(node)
  const [project] = z
    .object({ items: z.array(withId) })
    .parse(JSON.parse((await node.get('/api/v1/projects')).body.toString())).items
  const [library, page]: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    library.push(...(await loads(context, node.origin, 1)).map(({ usable }) => usable))
    page.push(
      ...(await loads(context, `${node.origin}/projects/${project?.id}`, 1, 'main [data-conversation]')).map(
        ({ usable }) => usable,
      ),
    )
  }
  return { sessions, libraryMs: median(library), projectMs: median(page), ratio: median(page) / median(library) }
}
