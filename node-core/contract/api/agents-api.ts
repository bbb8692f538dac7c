/** The methods that agents and the reading commands use. They load alone, because building every schema takes longer than a brief. */
import { accounts } from './account.ts'
import { brief } from './library/brief.ts'
import { conversations } from './library/conversations.ts'
import { projects } from './library/projects.ts'
import { search } from './library/search.ts'
import { sessions } from './library/sessions.ts'
import { snippets } from './library/snippets.ts'
import { assistant } from './tokens.ts'

export const agentsApi = {
  'accounts.list': accounts['accounts.list'],
  ...conversations,
  ...projects,
  ...sessions,
  ...snippets,
  ...search,
  ...assistant,
  ...brief,
}
