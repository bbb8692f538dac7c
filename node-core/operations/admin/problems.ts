/** Serves the list of problems. */
import type { Problems } from '../../base/problems/index.ts'
import type { problems } from '../../contract/api/problems.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { describeProblem, problemKinds } from '../../contract/problem-kinds.ts'

/** `commandOptions` gives the options that point a `vivim` command at this node and account. */
export const problemHandlers = (
  { list }: Pick<Problems, 'list'>,
  commandOptions: (account: Did) => string,
): Handlers<typeof problems> => ({
  'problems.list': async (_, { account }) => ({
    items: (await list(account)).map(({ kind, subject = '', cause = '', since = null }) => ({
      kind,
      subject,
      cause,
      since,
      text: describeProblem({ kind, subject, cause }),
      action: problemKinds[kind].action.replaceAll(/“vivim [^”]+/g, (line) => line + commandOptions(account)),
    })),
    next: null,
  }),
})
