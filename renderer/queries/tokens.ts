/** API tokens and assistant activity. Polled, because they emit no log events. */
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { assistant, tokens } from '../../node-core/contract/api/tokens.ts'
import type { Input } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'

const polled = { refetchOnMount: 'always', refetchInterval: 15_000 } as const

export function useTokens() {
  const { call } = useClient()
  return useQuery({ ...polled, queryKey: ['tokens'], queryFn: ({ signal }) => call(tokens['tokens.list'], {}, signal) })
}

export function useAssistantActivity() {
  const { call } = useClient()
  return useQuery({
    ...polled,
    queryKey: ['assistant-activity'],
    queryFn: ({ signal }) => call(assistant['assistant.activity'], {}, signal),
  })
}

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
