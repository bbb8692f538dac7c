import type { FeatureContext } from '../../base/feature.ts'

/** The computer and user whose agent programs are meant. */
export type AgentHost = Pick<FeatureContext['config'], 'agentFolders' | 'cliCommand' | 'dataDirectory' | 'platform' | 'version'>
