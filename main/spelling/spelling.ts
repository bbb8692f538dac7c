/** Spell check languages. Dictionaries are downloaded, so none is enabled until the user chooses it. */
import { app, type Session } from 'electron'
import { attempt } from '../../node-core/contract/attempt.ts'
import { shellMethods } from '../../node-core/contract/desktop/shell.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { readJsonFile, writeSmallFile } from '../small-file.ts'

/** Stops Electron from downloading the system language's dictionary for every session. */
export function disableDictionaryDownloads(): void {
  app.on('session-created', (session) => session.setSpellCheckerLanguages([]))
}

/** Applies the languages saved in `file` to `session`. macOS manages spell checking itself. */
export function createSpelling(file: string, session: Session): Pick<ShellHandlers, 'spelling.get' | 'spelling.set'> {
  const available = process.platform === 'darwin' ? [] : session.availableSpellCheckerLanguages
  let languages: string[] = []
  const check = (wanted: readonly string[]) => {
    languages = wanted.filter((one) => available.includes(one))
    session.setSpellCheckerLanguages(languages)
  }
  const saved = readJsonFile(file, shellMethods['spelling.set'].input)
  if (saved) attempt(() => check(saved.languages))
  const state = () => ({ languages, available })
  return {
    'spelling.get': state,
    'spelling.set': (wanted) => {
      check(wanted.languages)
      writeSmallFile(file, JSON.stringify({ languages }))
      return state()
    },
  }
}
