import { agents } from '../../node-core/contract/api/library/agents.ts'
import { useRead } from './api.ts'

export const useAgentSetups = () => useRead(agents['agents.list'], {}, { fresh: true })
