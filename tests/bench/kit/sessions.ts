/** Fills a home folder with agents' sessions, generated or real. */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { attempt } from '../../../node-core/contract/attempt.ts'
import { writeHistory } from '../../kit/services/agent-history.ts'
import type { Session } from './following.ts'

/** `real` is a folder of Claude Code's session files. They are copied, up to `megabytes`, since a benchmark appends to them. */
export function fillHome(home: string, megabytes: number, seed: number, real: string | undefined): Session[] {
  if (real === undefined) {
    writeHistory(home, megabytes, seed)
    return JSON.parse(readFileSync(join(home, 'truth.json'), 'utf8')).sessions
  }
  mkdirSync(join(home, '.codex/sessions'), { recursive: true })
  const sessions: Session[] = []
  let room = megabytes * 1e6
  for (const name of globSync('**/*.jsonl', { cwd: real }).sort()) {
    const content = readFileSync(join(real, name))
    if (content.length > room) continue
    const lines = content.toString().split('\n')
    const last = lines.findLast((line) => attempt(() => JSON.parse(line).uuid && JSON.parse(line).cwd))
    if (!last) continue
    const { uuid: lastUuid, cwd, sessionId: id } = JSON.parse(last)
    const project = join(home, '.claude/projects', cwd.replaceAll(/\W/g, '-'))
    const file = join(project, basename(name))
    mkdirSync(project, { recursive: true })
    writeFileSync(file, content)
    room -= content.length
    sessions.push({ id, agent: 'claude', cwd, file, bytes: content.length, lastUuid })
  }
  return sessions
}
