import { useRef } from 'react'
import { agentNames, agents, continuingPrograms } from '../../node-core/contract/api/library/agents.ts'
import { projects } from '../../node-core/contract/api/library/projects.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { continuationBudgets } from '../../node-core/contract/library/continuation.ts'
import { useText } from '../app/language/language.tsx'
import { useAgentSetups } from '../queries/agents.ts'
import { useItems, useSnapshot } from '../queries/api.ts'
import { useWrite } from '../queries/write.ts'
import { Button } from './button.tsx'
import { CodeLine } from './command.tsx'
import { ContinueOnSite, Cut } from './continue-on-site.tsx'
import { type Continued, OriginalLink } from './continue-original.tsx'
import { CopyButton } from './copy-button.tsx'
import { ErrorNotice } from './notice.tsx'
import dialog from './overlays/dialog.module.css'
import { Modal } from './overlays/modal.tsx'
import { Actions, HelpText } from './parts.tsx'
import PrivateQuestions from './projects/private-questions.tsx'
import { Pending } from './social/controls.tsx'

export default function ContinueDialog({ id, leaf, isPost = false, original, close }: Continued & { close(): void }) {
  const text = useText()
  const input = { id, leaf, whole: true, budget: continuationBudgets.file }
  const questions = useItems(projects['projects.questions']).data ?? []
  // Preparing a post saves it to the library, so a post is prepared only on a click. A conversation is prepared again when the
  // user answers a privacy question, because the answer may allow it.
  const loaded = useSnapshot(`continuation ${questions.length}`, agents['continuations.prepare'], input, { enabled: !isPost })
  const answer = useRef<typeof loaded.data>(undefined)
  // The clipboard needs the text soon after the press, so this waits for no reload.
  const asked = useWrite(agents['continuations.prepare'], {
    reload: false,
    done(prepared) {
      answer.current = prepared
    },
  })
  const { data: prepared, error } = isPost ? { data: asked.answer, error: asked.error } : loaded
  const prepare = async () => (!asked.isPending && (await asked.run(input)) ? answer.current : undefined)
  const session = useWrite(
    async (call, program: (typeof continuingPrograms)[number]) => ({
      ...(await call(agents['agents.continue'], { id, leaf, program })),
      program,
    }),
    { reload: false },
  )
  // Hosted users and limited devices may not write to the node's computer, and get no list.
  const setups = useAgentSetups().data?.items ?? []
  const programs = continuingPrograms.filter((program) => setups.some(({ target, found }) => target === program && found))
  const isReady = isPost || prepared !== undefined
  return (
    <Modal title={text('agents.continue.title')} close={close}>
      {original && (
        <>
          <p>{text('agents.continue.original.lead', { service: original.service })}</p>
          <Actions>
            <OriginalLink original={original} kind="primary" />
          </Actions>
        </>
      )}
      {isPost && <HelpText>{text('agents.continue.saves')}</HelpText>}
      {isReady && <ContinueOnSite prepared={prepared} prepare={prepare} />}
      {!isPost && questions.length > 0 && isVivimError(error, 'not-found') ? (
        <PrivateQuestions />
      ) : (
        (!isReady || Boolean(error)) && <Pending error={error} />
      )}
      {isReady && programs.length > 0 && (
        <>
          <p>{text('agents.continue.agents')}</p>
          <Actions>
            {programs.map((program) => (
              <Button key={program} disabled={session.isPending} onClick={() => session.run(program)}>
                {agentNames[program]}
              </Button>
            ))}
          </Actions>
        </>
      )}
      <ErrorNotice error={session.error} />
      {session.answer && (
        <>
          <p role="status">{text('agents.continue.command')}</p>
          <CodeLine line={session.answer.command} />
          <Cut {...session.answer} />
          <HelpText>
            {text('agents.continue.note')} {session.answer.program === 'opencode' && text('agents.continue.note.opencode')}
          </HelpText>
        </>
      )}
      <div className={dialog.actions}>
        {session.answer && <CopyButton content={session.answer.command} wide />}
        <Button onClick={close}>{text('app.done')}</Button>
      </div>
    </Modal>
  )
}
