import { assistant, tokens } from '../../node-core/contract/api/tokens.ts'
import { useRead } from './api.ts'

export const useTokens = (watch = true) => useRead(tokens['tokens.list'], {}, { watch })

export const useAssistantActivity = () => useRead(assistant['assistant.activity'], {}, { watch: true })
