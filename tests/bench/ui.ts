/**
 * The page in a real Chromium, on loopback, over a store with many messages: how soon it can be used, how soon a
 * keystroke shows what it found, how soon a very long conversation is open, whether it scrolls smoothly, and whether its
 * memory stays level.
 */
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserContext } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { RELEASE_COMMIT } from '../kit/nodes/released-node.ts'
import { hardExport } from '../screens/conversations.ts'
import { signIn } from '../screens/sign-in.ts'
import { generatedExport } from './kit/exports.ts'
import { measureFeed, writePosts } from './kit/feed-page.ts'
import { mebibytes, median, percentile, printFigures, rounded, say } from './kit/figures.ts'
import { compareWithRelease } from './kit/frame-page.ts'
import { measureHome } from './kit/home-page.ts'
import { importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { findConversation, keystrokes, loads, openings, scrolling, usedMemory } from './kit/page.ts'
import { measurePhone } from './kit/phone-page.ts'
import { type Served, serve } from './kit/served.ts'
import { measureFeedAgainst, measureProject, measureTaps } from './kit/social-pages.ts'
import { quiet, storedNode } from './kit/stored.ts'

type FeedFigures = Awaited<ReturnType<typeof measureFeed>>

const targets = {
  usable: 1000,
  keystroke: 100,
  opening: 300,
  task: 16,
  feed: 1.5,
  project: 1.5,
  home: 1.5,
  phone: 1,
  tap: 100,
  against: 1.05,
}
/** Turns of the long conversation: some 5,000 units. */
const turns = 1670

// `--feed` measures only the feed, `--phone` only the phone, `--project` only a project's page, and `--marks` only the share preview.
// `--against PROGRAM` compares the feed with that of another checkout's built `out/node/vivim.js`.
// `--home` measures only the library's home. With `--against`, it compares that instead of the feed.
// `--release` compares opening, searching, scrolling, the home and a project's page with the last release.
const { size, seed, rounds, has, scaled, textOf } = readOptions(
  { size: 100_000, seed: 1, rounds: 5 },
  ['feed', 'phone', 'marks', 'project', 'home', 'release'],
  ['against'],
)
/** An hour at a calm pace: one round of searching, reading and going back in twenty seconds. */
const hour = scaled(180, 4)
const POSTS = scaled(10_000, 500)
const phoneTarget = 'with the node off, a kept post or chat opens no slower than with it on'
const projectTarget = `a project with 1,000 sessions opens within ${targets.project}× the library’s time`
const other = textOf('against')
if (has('release')) await compareReleases()
else if (has('home')) await compareHomes(other)
else if (other) await compareFeeds(other)
else if (has('marks')) await measureMarks()
else if (has('phone')) await measurePhoneAlone()
else if (has('project')) await measureProjectAlone()
else await measureAll()

async function compareReleases(): Promise<void> {
  await using browser = await launchChromium()
  const conversations = scaled(10_000, 500)
  const rows = await compareWithRelease(browser, RELEASE_COMMIT, conversations, seed, rounds)
  for (const { figure, ours, theirs, ratio } of rows) say(`${figure}: ${ours} ms against ${theirs} ms, ${ratio}×`)
  printFigures({
    name: 'ui',
    size: conversations,
    unit: 'the highest ratio, divided by its target',
    ours: Math.max(...rows.map(({ ratio, target = Infinity }) => ratio / target)),
    limit: null,
    target: 'no ratio to the last release above its row’s target',
    ok: rows.every(({ ratio, target = Infinity }) => ratio <= target),
    details: { rows },
  })
}

async function compareHomes(program: string | undefined): Promise<void> {
  await using browser = await launchChromium()
  const conversations = scaled(10_000, 500)
  const home = await measureHome(browser, conversations, rounds, program)
  printFigures({
    name: 'ui',
    size: conversations,
    unit: 'ms until the home is open',
    ours: home.largeMs,
    limit: home.otherMs,
    target: `${program ? 'no slower than the other build, and ' : ''}within ${targets.home}× its time with a tenth of the conversations`,
    ok: home.largeMs <= (home.otherMs ?? Infinity) && home.largeMs <= targets.home * home.smallMs,
    details: home,
  })
}

async function projectFigures(): ReturnType<typeof measureProject> {
  say('A project’s page …')
  await using browser = await launchChromium()
  return await measureProject(browser, scaled(1000, 50), rounds)
}

async function measureProjectAlone(): Promise<void> {
  const project = await projectFigures()
  printFigures({
    name: 'ui',
    size: project.sessions,
    unit: 'ms until a project’s page is usable',
    ours: project.projectMs,
    limit: project.libraryMs,
    target: projectTarget,
    ok: project.ratio <= targets.project,
    details: project,
  })
}

async function measureMarks(): Promise<void> {
  await using browser = await launchChromium()
  const { shown, confirmed, marks } = await measureTaps(browser)
  const tap = percentile(shown, 0.95)
  printFigures({
    name: 'ui',
    size: marks,
    unit: 'ms from a tap on a mark to its result',
    ours: tap,
    limit: null,
    target: `p95 ≤ ${targets.tap} ms in a share of 200 turns`,
    ok: tap <= targets.tap,
    details: { medianMs: rounded(median(shown)), untilSendableMs: rounded(median(confirmed)) },
  })
}

async function compareFeeds(program: string): Promise<void> {
  await using browser = await launchChromium()
  const [ours, theirs] = await measureFeedAgainst(browser, program, rounds)
  printFigures({
    name: 'ui',
    size: rounds,
    unit: 'ms until the feed is usable',
    ours: median(ours),
    limit: median(theirs),
    target: 'no slower than the other build, within 5%',
    ok: median(ours) / median(theirs) <= targets.against,
    details: { ours: ours.map(rounded), theirs: theirs.map(rounded) },
  })
}

async function phoneFigures(): ReturnType<typeof measurePhone> {
  say('A phone with its node on and off …')
  await using browser = await launchChromium()
  return await measurePhone(browser, rounds)
}

async function measurePhoneAlone(): Promise<void> {
  const phone = await phoneFigures()
  printFigures({
    name: 'ui',
    size: rounds,
    unit: 'ms until a post is open',
    ours: phone.offMs.post,
    limit: phone.onMs.post,
    target: phoneTarget,
    ok: phone.ratio <= targets.phone,
    details: phone,
  })
}

async function measureAll(): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-bench-ui-'))
  try {
    const stored = await storedNode(await generatedExport(size, seed))
    await cp(stored.folder, folder, { recursive: true })
    const long = join(folder, 'claude.json')
    await writeFile(long, hardExport(turns))
    say(`Storing ${POSTS} posts …`)
    await writePosts(folder, POSTS)
    const node = await serve(folder)
    const browser = await launchChromium()
    try {
      if (!has('feed')) await importInto(node, long)
      await quiet(node)
      const context = await browser.newContext({ viewport: { width: 1440, height: 900 } })
      await signIn(node, await context.newPage())
      say(`The feed with ${POSTS} posts …`)
      const feed = await measureFeed(context, node.origin, rounds, POSTS / 4)
      if (has('feed'))
        printFigures({
          name: 'ui',
          size: POSTS,
          unit: 'ms until the feed is usable',
          ours: feed.feedMs,
          limit: feed.libraryMs,
          target: `within ${targets.feed}× the library’s time, and level memory`,
          ok: feed.ratio <= targets.feed && feed.level,
          details: feedDetails(feed),
        })
      else await measureLibrary(context, node, stored.messages, feed)
    } finally {
      await browser.close()
      await node.stop()
    }
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

function feedDetails({ libraryMs, feedMs, heap, elements }: FeedFigures) {
  return { posts: POSTS, libraryMs: rounded(libraryMs), feedMs: rounded(feedMs), memoryMiB: heap.map(mebibytes), elements }
}

async function measureLibrary(context: BrowserContext, node: Served, messages: number, feed: FeedFigures): Promise<void> {
  const talk = await findConversation(node, 'bees')

  say(`Loading the page over ${messages} messages …`)
  const load = await loads(context, node.origin, rounds)
  say('Typing …')
  const typed = await keystrokes(context, node.origin, rounds)
  say(`Opening a conversation of ${talk.units} units …`)
  const opened = await openings(context, node.origin, talk.id, rounds)
  say('Scrolling …')
  const scrolled = await scrolling(context, node.origin, talk.id)
  say('An hour’s use …')
  const memory = await usedMemory(context, node.origin, talk.id, hour)
  const phone = await phoneFigures()
  const project = await projectFigures()

  const usable = median(load.map((one) => one.usable))
  const keystroke = percentile(typed, 0.95)
  const opening = median(opened)
  const task = percentile(scrolled.tasks, 0.95)
  const ok = [
    usable <= targets.usable,
    keystroke <= targets.keystroke,
    opening <= targets.opening,
    task <= targets.task,
    memory.level,
    feed.ratio <= targets.feed,
    feed.level,
    phone.ratio <= targets.phone,
    project.ratio <= targets.project,
  ]
  printFigures({
    name: 'ui',
    size: messages,
    unit: 'ms',
    ours: usable,
    limit: null,
    target:
      `usable in ≤ ${targets.usable} ms; keystroke to results p95 ≤ ${targets.keystroke} ms; 5,000 units open in ≤ ` +
      `${targets.opening} ms; the longest task of a frame while scrolling p95 ≤ ${targets.task} ms; memory level; ` +
      `the feed usable within ${targets.feed}× the library’s time, and its memory level; ${phoneTarget}; ${projectTarget}`,
    ok: ok.every(Boolean),
    details: {
      firstContentfulPaintMs: load.map((one) => rounded(one.painted)),
      usableMs: load.map((one) => rounded(one.usable)),
      keystrokeMs: { median: rounded(median(typed)), p95: rounded(keystroke), most: rounded(Math.max(...typed)) },
      openingMs: opened.map(rounded),
      units: talk.units,
      scrolling: { frames: scrolled.frames, taskP95Ms: rounded(task), longestMs: rounded(Math.max(...scrolled.tasks)) },
      memoryMiB: memory.samples.map(mebibytes),
      elements: memory.elements,
      feed: feedDetails(feed),
      phone,
      project,
    },
  })
}
