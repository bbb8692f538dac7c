/** The connectors' interface for other features. */
export type { Connectors } from './connectors.ts'
export { MCP_PATH } from './paths.ts'
