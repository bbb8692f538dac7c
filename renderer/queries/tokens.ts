import { assistant, tokens } from '../../node-core/contract/api/tokens.ts'
import { useRead, useReload, useWrite } from './api.ts'

export const useTokens = (watch = true) => useRead(tokens['tokens.list'], {}, { watch })

export const useAssistantActivity = () => useRead(assistant['assistant.activity'], {}, { watch: true })

/** The result is a credential, so it is not cached after the dialog closes. */
export const useCreateToken = () => useWrite(tokens['tokens.create'], { onSuccess: useReload('tokens'), gcTime: 0 })
export const useRevokeToken = () => useWrite(tokens['tokens.revoke'], { onSuccess: useReload('tokens') })
