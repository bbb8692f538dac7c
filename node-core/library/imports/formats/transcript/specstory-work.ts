/** The steps of a session that SpecStory saved. It writes a call's input and output as Markdown, which the reader keeps as its result. */
import { hunkLines, replacementLines, writtenFile } from '../../../../text/tools/changes.ts'
import { claudeCodeFrame, endingOf } from '../../../../text/tools/endings.ts'
import { edited } from '../../../../text/tools/inputs.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import { lookUp, str } from '../fields.ts'
import type { SessionWork } from '../format.ts'
import { type Call, callsIn, onlyProject } from '../shared/work.ts'

const entities = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'", '#039': "'", '#96': '`' }
const unescaped = (written: string): string =>
  written.replace(/&(#?\w{2,4});/g, (whole, name: string) => lookUp(entities, name) ?? whole)

interface Block {
  above: string
  language: string
  code: string
}
function blocksIn(body: string): Block[] {
  const pieces = `${body}\n`.split(/^(`{3,20})([\w+#-]*)\n([\s\S]*?)(?:^\1\n|(?![\s\S]))/m)
  return Array.from({ length: (pieces.length - 1) / 4 }, (_, n) => {
    const [above = '', , language = '', code = ''] = pieces.slice(4 * n, 4 * n + 4)
    return { above, language, code: code.replace(/\n$/, '') }
  })
}

function commandIn(name: string, heading: string, body: string): Step | undefined {
  const blocks = blocksIn(body)
  const inline = /(?:^|\*\* |command: )`(.+)`$/m.exec(`${heading}\n${blocks[0]?.above ?? body}`)?.[1]
  const command = /^(?:bash|sh|powershell)$/.test(blocks[0]?.language ?? '') ? blocks.shift()?.code : inline
  if (!command) return undefined
  const output = blocks.map(({ code }) => code).join('\n')
  const ending = claudeCodeFrame({ text: output, error: true }) ?? endingOf({ text: output })
  // Claude Code reports every failure. Of the other agents, SpecStory may keep only the output.
  const isUnknown = ending.state === 'done' && ending.exit === undefined && !(name === 'Bash' && output)
  return { kind: 'shell', command, ...ending, ...(isUnknown && { state: 'unknown' }) }
}

/** Cursor's diffs are escaped as HTML, and have a space after each sign. */
function cursorEdit(path: string, body: string): Step | undefined {
  const diff = blocksIn(body)
    .flatMap(({ language, code }) => (language === 'diff' ? code : []))
    .join('\n')
  return edited([{ path, lines: hunkLines(unescaped(diff).replace(/^([-+ ]) /gm, '$1')) }])
}

/** Claude Code's result names the file. Older versions of SpecStory leave out the change. */
function claudeCodeEdit(name: string, body: string): Step | undefined {
  const blocks = blocksIn(body)
  const confirmed =
    /^(?:The file (.+?) has been updated|File created successfully at: (.+?)(?: \(file state.*)?$|Applied \d+ edits? to (.+):$)/gm
  const path = [...body.matchAll(confirmed)]
    .at(name === 'Write' ? -1 : 0)
    ?.slice(1)
    .find(Boolean)
  if (!path || blocks.at(-1)?.code.startsWith('<tool_use_error>')) return undefined
  if (name === 'Write') return edited([writtenFile(path, (blocks.length > 1 && blocks[0]?.code) || '')])
  const field = (key: string): string =>
    blocks.find(({ above }) => above.trimEnd().endsWith(`- ${key}:`))?.code ??
    new RegExp(`^- ${key}: \`(.*)\`$`, 'm').exec(body)?.[1] ??
    ''
  const diff = blocks.find(({ language }) => language === 'diff')?.code
  return edited([{ path, lines: diff ? hunkLines(diff) : replacementLines(field('old_string'), field('new_string')) }])
}

function codexPatch(body: string): Step | undefined {
  const blocks = blocksIn(body)
  if (endingOf({ text: blocks.at(-1)?.code ?? '' }).state !== 'done') return undefined
  return edited(
    blocks.flatMap(({ above, code }) =>
      [...above.matchAll(/^\*\*(Add|Update|Modify|Delete): `(.+)`\*\*$/gm)].map(([, verb, path = '']) =>
        verb === 'Delete' ? { path, lines: [], deleted: true } : { path, lines: hunkLines(code) },
      ),
    ),
  )
}

function stepIn({ part: { name, input }, result }: Call): Step | undefined {
  const [heading, body] = [str(input) ?? '', result?.text.replace(/(?<![ \t])[ \t]+$/gm, '') ?? '']
  const [, verb, path = ''] = /^(?:Tool use: \S+ • )?(Edit|Read) file: (.+)/.exec(heading) ?? []
  if (verb) return verb === 'Edit' ? cursorEdit(path, body) : { kind: 'read', paths: [path] }
  if (/^(?:Edit|MultiEdit|Write)$/.test(name)) return claudeCodeEdit(name, body)
  if (name === 'apply_patch') return codexPatch(body)
  const isCommand = /^(?:bash|powershell|shell(?:_command)?|exec(?:ute|_command)?|run_\w*(?:terminal|command)\w*)$/i.test(name)
  return isCommand ? (commandIn(name, heading, body) ?? { kind: 'other' }) : undefined
}

export const specStoryWork: SessionWork = {
  steps: (messages) => new Map(callsIn(messages).map((call) => [call.part, [stepIn(call) ?? []].flat()])),
  folders: onlyProject,
}
