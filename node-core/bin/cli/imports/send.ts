/** `vivim import --to`: packs files, standard input or an agent's session, and sends them to another node. */
import { createReadStream, existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { after } from '../../../adapters/clock.ts'
import type { ArchiveEntry } from '../../../base/exporter.ts'
import { attempt } from '../../../contract/attempt.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { isVivimError, throwIfCancelled, VivimError } from '../../../contract/errors.ts'
import type { SpeakerAnswer } from '../../../contract/library/speakers.ts'
import { uploadLimits } from '../../../contract/library/uploads.ts'
import { archiveOf } from '../../../library/export/archive.ts'
import { Budget, limitsOfUploads } from '../../../library/imports/reading/limits.ts'
import { folderFiles } from '../../../library/imports/reading/local.ts'
import { normalFolder } from '../../../library/projects/folders.ts'
import { createRepositoryFinder, diskFiles } from '../../../library/projects/git-files.ts'
import { readAtMost } from '../../../util/bytes.ts'
import type { InputOf } from '../../client/client.ts'
import { untilFree } from '../../client/until-free.ts'
import { senderTo } from '../../client/upload.ts'
import type { ExitCode } from '../arguments.ts'
import type { Context } from '../context.ts'
import { bytes, oneLine } from '../format.ts'

interface Sending {
  address: string
  tokenFile: string
  authority: string | undefined
  /** The input to send. With `hook`, standard input is the JSON that an agent passes to its hook. */
  what: 'hook' | 'input' | { link: string } | { paths: readonly string[] }
  name: string | undefined
  answer: SpeakerAnswer | undefined
}
type Packed = InputOf<'uploads.send'> & { body: Uint8Array }

/** How long to wait for a busy node. A hook that is set up as the guide says is stopped after 60 seconds. */
const PATIENCE_MS = { usual: 5 * MINUTE, hook: 45_000 } as const

const readWhole = (source: AsyncIterable<Uint8Array>): Promise<Buffer> =>
  readAtMost(
    source,
    uploadLimits.bytes,
    () => new VivimError('too-large', `An upload can have ${bytes(uploadLimits.bytes)}. Send fewer files at once.`),
  )

/** The paths in the archive are those that an import on this machine would report. */
async function* entriesOf(paths: readonly string[]): AsyncIterable<ArchiveEntry> {
  const budget = new Budget(limitsOfUploads)
  for (const path of paths) {
    const entry = { time: 0, compress: true }
    const prefix = paths.length > 1 ? `${basename(path)}/` : ''
    if (!(await stat(path)).isDirectory()) yield { ...entry, path: basename(path), content: createReadStream(path) }
    else
      for (const { file } of await folderFiles(path, budget)) yield { ...entry, path: prefix + file.path, content: file.stream() }
  }
}

async function pack(paths: readonly string[]): Promise<Packed> {
  const [first = ''] = paths
  if (paths.length === 1 && !(await stat(first)).isDirectory())
    return { name: basename(first).slice(-200), body: await readWhole(createReadStream(first)) }
  return { name: 'files.zip', body: await readWhole(archiveOf(entriesOf(paths))) }
}

/** Undefined if the agent has written nothing, as when the user quit before the first prompt. */
async function sessionOfHook(input: NodeJS.ReadableStream): Promise<Packed | undefined> {
  const given = await readText(input)
  const { transcript_path: path, cwd } = attempt(() => JSON.parse(given.trim())) ?? {}
  if (path === undefined)
    throw new VivimError('bad-request', '--hook needs an agent’s JSON with “transcript_path” on standard input.')
  if (typeof path !== 'string' || !existsSync(path)) return undefined
  // Claude Code keeps subagents and long tool results in a folder that is named after the session.
  const beside = path.replace(/\.jsonl$/, '')
  const folder = typeof cwd === 'string' ? normalFolder(cwd) : undefined
  const { remote } =
    (folder && (await createRepositoryFinder({ files: diskFiles, home: homedir(), after })(folder))?.repository) || {}
  return { ...(await pack([...new Set([path, beside])].filter(existsSync))), folder, remote: remote && `https://${remote}` }
}

async function send({ terminal, signal }: Context, { what, name, answer, ...target }: Sending): Promise<ExitCode> {
  const upload = await senderTo(target, signal)
  const { input } = terminal.streams
  async function read(): Promise<Packed | undefined> {
    if (what === 'hook') return await sessionOfHook(input)
    if (what === 'input') return { name, body: await readWhole(input) }
    return 'link' in what ? { body: Buffer.from(what.link) } : await pack(what.paths)
  }
  const packed = await read()
  if (!packed) {
    terminal.report({ state: 'skipped' }, 'The session has no transcript, so nothing was sent.')
    return 0
  }
  const { body, ...fields } = packed
  const result = await untilFree(() => upload({ ...fields, ...answer }, body), {
    milliseconds: what === 'hook' ? PATIENCE_MS.hook : PATIENCE_MS.usual,
    async wait(milliseconds, { code }) {
      if (code !== 'peer-unreachable') terminal.say(`The node is busy. Trying again in ${milliseconds / 1000} s.`)
      await sleep(milliseconds, undefined, { signal }).catch(() => throwIfCancelled(signal))
    },
  })
  const outcome =
    result.state === 'waiting'
      ? 'Sent. The node has stored it, and has not finished importing it.'
      : `Sent, and read as ${oneLine(result.format ?? '')}.`
  const unreadable = result.unreadable.map(({ ref, reason }) => `  Not read: ${oneLine(ref)}: ${oneLine(reason)}`)
  terminal.report(result, [outcome, ...unreadable].join('\n'))
  return unreadable.length > 0 ? 3 : 0
}

export const sendToNode = (context: Context, sending: Sending): Promise<ExitCode> =>
  send(context, sending).catch((error: unknown) => {
    // The error's own advice is a sign-in link, which cannot replace a token.
    if (isVivimError(error, 'unauthenticated')) {
      context.terminal.say(
        `vivim: ${oneLine(error.detail ?? 'The token was refused.')} Create a new upload token, and use it here.`,
      )
      return 1
    }
    // Agents take exit code 2, which a usage error has, as an order to continue working.
    if (sending.what !== 'hook' || !isVivimError(error, 'bad-request')) throw error
    context.terminal.say(`vivim: ${error.detail ?? error.message}`)
    return 1
  })
