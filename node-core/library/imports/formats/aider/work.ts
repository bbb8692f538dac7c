/** The steps and folders of Aider, which reports each edit and commit in a line of its own. It records no exit codes. */
import type { Message, Part } from '../../../../contract/content.ts'
import { type FileChange, hunkLines, joinHunks, writtenFile } from '../../../../text/tools/changes.ts'
import type { Step } from '../../../../text/tools/step-types.ts'
import type { SessionWork } from '../format.ts'
import { replacementBlocks } from '../shared/search-replace.ts'
import { onlyProject } from '../shared/work.ts'

const wordsOf = (message: Message | undefined): string => message?.parts.find((part) => part.type === 'text')?.text ?? ''
const MAX_FILES = 200

/** A block belongs to the file that was named last above it. In Aider's other formats, a fence holds a diff or the whole file. */
function changesIn(answer: string, paths: readonly string[]): FileChange[] {
  let current: string | undefined
  const blocks = Map.groupBy(replacementBlocks(answer), ({ above }) => {
    const line = above.split('\n').findLast((one) => one.trim() && !one.startsWith('```'))
    if (line) current = paths.filter((path) => line.replaceAll('\\', '/').includes(path)).sort((a, b) => b.length - a.length)[0]
    return current
  })
  return paths.map((path) => {
    if (blocks.size > 0) return { path, lines: joinHunks(blocks.get(path)?.map(({ lines }) => lines) ?? []) }
    const after = (start: string): string | undefined => answer.split(start, 2)[1]?.split('\n```', 1)[0]
    const whole = after(`${path}\n\`\`\``)
    return whole ? writtenFile(path, whole.replace(/^.*\n/, '')) : { path, lines: hunkLines(after(`+++ ${path}\n`) ?? '') }
  })
}

export const aiderWork: SessionWork = {
  steps(messages) {
    const stated = new Map<Part, Step[]>()
    const commits = new Map<string | undefined, Part>()
    let [prompt, answer] = ['', '']
    for (const message of messages) {
      const [[part], words] = [message.parts, wordsOf(message)]
      if (message.role === 'user') [prompt, answer] = [words, '']
      if (message.role === 'assistant') answer += `\n${words}`
      if (message.role !== 'tool' || !part) continue
      const undone = /^\/undo\b/m.test(prompt) && commits.get(/^Removed: +([\da-f]{7,40})/m.exec(words)?.[1])
      if (undone) stated.delete(undone)
      if (!answer && !/^\/commit\b/m.test(prompt)) continue
      // What follows a command may be its output.
      const [own = '', command] = words.split(/^(?:## )?Running:? (.+)/m, 2)
      const paths = [...own.matchAll(/^Applied edit to (.+)/gm)].map(([, path = '']) => path.replaceAll('\\', '/'))
      const changes = changesIn(answer, paths.slice(0, MAX_FILES))
      const steps: Step[] = []
      // Aider first commits the person's own changes.
      for (const [, id, subject = ''] of own.matchAll(/^(?:Commit ([\da-f]{7,40}) (.+)|Applied edit to )/gm)) {
        if (id) commits.set(id, part)
        if (id) steps.push({ kind: 'commit', hash: id, subject, state: 'done' })
        else if (changes.length > 0) steps.push({ kind: 'edit', changes: changes.splice(0), state: 'done' })
      }
      stated.set(part, command ? [...steps, { kind: 'shell', command, state: 'unknown' }] : steps)
      if (paths.length > 0) answer = ''
    }
    return stated
  },
  folders: onlyProject,
}
