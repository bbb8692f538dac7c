/** API tokens and assistant activity. */
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { assistant, tokens } from '../../node-core/contract/api/tokens.ts'
import type { Input } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useRead } from './api.ts'

export const useTokens = () => useRead(tokens['tokens.list'], {}, { watch: true })

export const useAssistantActivity = () => useRead(assistant['assistant.activity'], {}, { watch: true })

export function useChangeTokens() {
  const { call } = useClient()
  const queries = useQueryClient()
  const onSuccess = () => queries.invalidateQueries({ queryKey: ['tokens'] })
  return {
    // The result is a credential, so it is not cached after the dialog closes.
    create: useMutation({
      mutationFn: (input: Input<(typeof tokens)['tokens.create']>) => call(tokens['tokens.create'], input),
      onSuccess,
      gcTime: 0,
    }),
    revoke: useMutation({ mutationFn: (token: string) => call(tokens['tokens.revoke'], { token }), onSuccess }),
  }
}
