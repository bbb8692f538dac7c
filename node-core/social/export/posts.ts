/** Exports one post or a circle's posts. The export of a whole account uses `postFiles` too. */
import { Readable } from 'node:stream'
import type { Paragraph } from 'mdast'
import type { ArchiveEntry } from '../../base/exporter.ts'
import { describeLeftOut, type LeftOut, type postExports } from '../../contract/api/social/post-exports.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { archiveOf, dateOf, fileNameOf, readableText, safeTitle } from '../../library/export/index.ts'
import type { Clock } from '../../ports/clock.ts'
import { markdownFile } from '../../render/markdown-file.ts'
import { bullets, fileLink, heading, paragraph } from '../../text/markdown-nodes.ts'
import type { ExportedPost, PostChoice, PostExports } from '../feed/index.ts'
import type { GuestThread, ReadGuests } from './guests.ts'
import { nameOf, postMarkdown, titleOf } from './post-markdown.ts'

interface Layout {
  /** The heading of the list of posts. */
  title: string
  /** Where the Markdown files go: empty, or a path that ends with a slash. */
  folder: string
  /** Where the attachments go, relative to `folder`. */
  attachments: string
  /** Adds each post as `ID.json`. */
  withJson: boolean
  /** Only for the user's own export. */
  guestsOf?(post: string): Promise<GuestThread | undefined>
  time: number
}

const noneLeftOut = (): LeftOut => ({ forbidden: 0, limited: 0, expired: 0, blocked: 0 })
const markdownName = (post: ExportedPost): string => `${fileNameOf(post.id, titleOf(post), post.published)}.md`

/** Each post's files, and then `README.md`, which lists the posts and counts those that were left out. */
export async function* postFiles(posts: AsyncIterable<PostChoice>, layout: Layout): AsyncGenerator<ArchiveEntry> {
  const { folder, time } = layout
  const listed: Paragraph[] = []
  const leftOut = noneLeftOut()
  for await (const choice of posts) {
    if ('leftOut' in choice) {
      leftOut[choice.leftOut]++
      continue
    }
    const { post, files } = await choice.read()
    const paths = files.map((_, n) => {
      const extension = /\.[a-z\d]{1,8}$/i.exec(post.content.attachments[n]?.name ?? '')?.[0] ?? '.bin'
      return `${layout.attachments}${post.id}-${n}${extension}`
    })
    const name = markdownName(post)
    const guests = post.own ? await layout.guestsOf?.(post.id) : undefined
    yield { path: folder + name, time, compress: true, content: readableText(postMarkdown(post, (n) => paths[n], guests)) }
    if (layout.withJson) {
      const content = Readable.from([Buffer.from(JSON.stringify(post, undefined, 2))])
      yield { path: `${folder}${post.id}.json`, time, compress: true, content }
    }
    for (const [n, bytes] of files.entries())
      yield { path: folder + paths[n], time, compress: false, content: Readable.from([bytes]) }
    const after = ` · ${nameOf(post.author)}${post.truncated ? ' · incomplete' : ''}`
    listed.push(paragraph(`${dateOf(post.published) ?? 'undated'} · `, fileLink(titleOf(post), name), after))
  }
  const omitted = describeLeftOut(leftOut).map((line) => paragraph(line))
  const readme = [
    heading(1, layout.title),
    paragraph(`Exported from VIVIM on ${dateOf(time)}. These files are not encrypted.`),
    ...(omitted.length > 0 ? [heading(2, 'Left out'), bullets(omitted)] : []),
    heading(2, `Posts (${listed.length})`),
    ...(listed.length > 0 ? [bullets(listed)] : []),
  ]
  yield { path: `${folder}README.md`, time, compress: true, content: readableText(markdownFile([readme])) }
}

export function postExportHandlers(
  posts: PostExports,
  circleName: (account: Did, circle: string) => Promise<string | undefined>,
  clock: Clock,
  readGuests: ReadGuests,
): Handlers<typeof postExports> {
  async function requireCircle(account: Did, circle: string): Promise<string> {
    const name = await circleName(account, circle)
    if (name === undefined) throw new VivimError('not-found', 'You are in no such circle.')
    return name
  }
  return {
    async 'export.post'({ post: id }, call) {
      const post = await posts.one(call, id)
      const guests = post.own ? await readGuests(call, id) : undefined
      return {
        mediaType: 'text/markdown; charset=utf-8',
        filename: markdownName(post),
        open: () => readableText(postMarkdown(post, undefined, guests)),
      }
    },
    async 'export.circle'({ circle }, call) {
      const title = await requireCircle(call.account, circle)
      const layout = { title, folder: '', attachments: 'files/', withJson: false, time: clock.now() }
      return {
        mediaType: 'application/zip',
        filename: `${dateOf(layout.time)} ${safeTitle(title) || 'Circle'}.zip`,
        open: (_, signal) => archiveOf(postFiles(posts.list(call, circle), layout), signal),
      }
    },
    async 'export.count-circle'({ circle }, call) {
      await requireCircle(call.account, circle)
      const counts = { posts: 0, leftOut: noneLeftOut() }
      for (const reason of await posts.exclusions(call, circle)) {
        if (reason) counts.leftOut[reason]++
        else counts.posts++
      }
      return counts
    },
  }
}
