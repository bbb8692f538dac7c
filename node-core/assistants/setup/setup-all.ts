/** Sets up every agent program on this computer in one step, and watches the folders that hold the user's history. */
import { makeFolder } from '../../adapters/durable-file.ts'
import type { FeatureContext } from '../../base/feature.ts'
import { agentClients, type SetupPlan } from '../../contract/api/library/agents.ts'
import { isVivimError, toProblem } from '../../contract/errors.ts'
import { suggestFolders } from '../../library/imports/index.ts'
import type { AgentHost } from '../host.ts'
import { applySetup, describeOthers, describeSetup, type SetupOptions } from './setup.ts'

type Host = AgentHost & Pick<FeatureContext['config'], 'places'>
type Folder = SetupPlan['folders'][number]

/** These create their folder of sessions only with the first one. */
const CREATED_LATER = ['claude-code', 'codex', 'gemini-cli'] as const

export const reasonOf = (error: unknown): string =>
  isVivimError(error) ? (error.detail ?? toProblem(error).title) : String(error)

/** Reads no conversation, and needs no store. */
export async function planSetup(host: Host, given: SetupOptions, watched: ReadonlySet<string> = new Set()): Promise<SetupPlan> {
  const all = await Promise.all(agentClients.map((client) => describeSetup(host, client, given)))
  const others = (await describeOthers(host, given)).filter(({ installed }) => installed)
  const programs = [...all.filter(({ found }) => found), ...others]
  const folders: Folder[] = await suggestFolders(host.places, watched)
  for (const program of CREATED_LATER) {
    const [path] = host.places[program]
    if (path && programs.some(({ target }) => target === program) && !folders.some((one) => one.program === program))
      folders.push({ path, kind: 'sessions', program, files: 0, sessions: 0, bytes: 0, watched: watched.has(path) })
  }
  return { programs, folders }
}

/**
 * Carries out a plan, except for a part that is given as false. A program or folder that fails gets a `problem`, and does not
 * hold up the others.
 */
export async function applyPlan(
  host: Host,
  plan: SetupPlan,
  { programs = true, folders = true, ...given }: SetupOptions & { programs?: boolean; folders?: boolean },
  watch: (folder: Pick<Folder, 'path' | 'kind'> & { given: true }) => Promise<unknown>,
): Promise<SetupPlan> {
  const done: SetupPlan = { programs: programs ? [] : plan.programs, folders: folders ? [] : plan.folders }
  for (const setup of programs ? plan.programs : [])
    done.programs.push(
      await applySetup(host, setup.target, true, { ...given, folder: setup.folder }).catch((error) => ({
        ...setup,
        problem: reasonOf(error),
      })),
    )
  for (const folder of folders ? plan.folders : []) {
    const { path, kind } = folder
    const problem = await makeFolder(path)
      .then(() => watch({ path, kind, given: true }))
      .then(
        () => undefined,
        (error: unknown) => (isVivimError(error, 'already-there') ? undefined : reasonOf(error)),
      )
    done.folders.push({ ...folder, watched: problem === undefined, ...(problem !== undefined && { problem }) })
  }
  return done
}
