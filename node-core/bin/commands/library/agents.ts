/** `vivim continue`. It writes files as the user who runs it, not as the node. */

import { systemRandom } from '../../../adapters/clock.ts'
import { continuingPrograms } from '../../../contract/api/library/agents.ts'
import { VivimError } from '../../../contract/errors.ts'
import { entityPattern } from '../../../contract/ids.ts'
import { continuationBudgets } from '../../../contract/library/continuation.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { number } from '../../cli/format.ts'
import { oneOf, validators } from '../../cli/values/validators.ts'
import { workingFolder } from '../../cli/working-folder.ts'
import { showSecretsOption } from '../account/tokens.ts'
import { recallCommand } from './recall.ts'

const continueCommand = command({
  name: 'continue',
  summary: 'turns a conversation or a received post into a new agent session, or a prompt',
  words: 'ID',
  least: 1,
  options: {
    in: {
      type: 'string',
      value: 'PROGRAM',
      takes: oneOf([...continuingPrograms, 'prompt']),
      summary: 'codex, opencode, claude-code, or prompt',
    },
    budget: {
      type: 'string',
      value: 'N',
      takes: validators.amount,
      summary: 'the most characters of history (default: 200,000; prompt: 30,000)',
    },
    ...showSecretsOption,
  },
  examples: [
    ['continue ID --in codex', 'prints the command that resumes it in this folder'],
    ['continue SESSION-ID', 'by the agent’s own id, even if it has deleted the session'],
    ['continue ID --in prompt', 'prints text to paste into a web chat'],
  ],
  async run({ words: [given = ''], values, context: { terminal, signal, config, connect } }) {
    const unchosen = new VivimError('bad-request', 'Choose --in codex, opencode, claude-code or prompt.')
    const isOurs = entityPattern.test(given)
    if (isOurs && !values.in) throw unchosen
    if (!/^\w[\w-]{19,199}$/.test(given))
      throw new VivimError('bad-request', 'ID must be the id of a conversation, a post or an agent’s session.')
    await using node = await connect()
    const { id, source } = isOurs
      ? { id: given, source: '' }
      : await node.call('continuations.find-session', { session: given }, signal)
    const program = continuingPrograms.find((one) => one === (values.in ?? source))
    if (!program && !values.in) throw unchosen
    const budget = values.budget ?? continuationBudgets[program ? 'session' : 'prompt']
    const history = await node.call(
      'continuations.prepare',
      { id, budget, showSecrets: values['show-secrets'] || undefined },
      signal,
    )
    const { writeSession } = await import('../../../assistants/continuing/new-session.ts')
    const session =
      program &&
      (await writeSession(program, history, { host: config(), folder: workingFolder(), now: Date.now(), random: systemRandom }))
    if (terminal.json) {
      terminal.printJson(session ?? history)
      return 0
    }
    if (history.omitted > 0)
      terminal.say(`To fit ${number(budget)} characters, ${number(history.omitted)} of its messages were left out or shortened.`)
    if (program === 'opencode') terminal.say('In opencode, choose a model before you send a message.')
    terminal.print(session?.command ?? history.prompt)
    return 0
  },
})

export const agentCommands: readonly Command[] = [recallCommand, continueCommand]
