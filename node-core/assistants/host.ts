import type { z } from 'zod'
import type { FeatureContext } from '../base/feature.ts'
import type { Api } from '../contract/api/index.ts'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { Output } from '../contract/method.ts'
import type { Limits } from '../contract/scope.ts'

/** The computer and user whose agent programs are meant. */
export type AgentHost = Pick<
  FeatureContext['config'],
  'agentFolders' | 'cliCommand' | 'cliProblem' | 'dataDirectory' | 'platform' | 'version'
>

export function assertOwnComputer({ databaseUrl }: Pick<FeatureContext['config'], 'databaseUrl'>): void {
  if (databaseUrl !== undefined) throw new VivimError('forbidden', 'A cluster has no agent programs.')
}

/** Imports the sessions that have changed, for a moment at most. Returns whether the library has them all. */
export type CatchUp = (account: Did) => Promise<boolean>

/** Calls an API method for one account. */
export type ApiCall = <Name extends keyof Api>(name: Name, input: z.input<Api[Name]['input']>) => Promise<Output<Api[Name]>>

/** Tells the node that an assistant has access, so that it can scan for credentials in advance. Never fails. */
export type OnAccess = (account: Did, limits: Limits) => Promise<void>
