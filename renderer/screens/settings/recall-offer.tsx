import { useState } from 'react'
import { useIntl } from 'react-intl'
import type { AssistantReads } from '../../../node-core/contract/api/fields.ts'
import { agentNames, agents, type Setup, type SetupPlan } from '../../../node-core/contract/api/library/agents.ts'
import { memory } from '../../../node-core/contract/api/library/memory.ts'
import { programNames } from '../../../node-core/contract/api/library/watching.ts'
import { useText } from '../../app/language/language.tsx'
import { ReadsChoice } from '../../components/assistants/reads-choice.tsx'
import { Button } from '../../components/button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/write.ts'
import css from './agent-setups.module.css'
import { StayAvailable } from './devices/stay-available.tsx'

const nameOf = ({ target }: Setup): string => (target === 'command' ? target : agentNames[target])

/** Whether every program that can be set up has been. */
export const isSetUp = ({ programs }: SetupPlan): boolean => programs.every(({ installed, problem }) => installed || problem)

/** Offers two things in one press: importing the user's history, and letting the agent programs that lack VIVIM read it. */
export function RecallOffer({ plan, kind = 'plain', done }: { plan: SetupPlan; kind?: 'plain' | 'primary'; done?(): void }) {
  const text = useText()
  const intl = useIntl()
  const [wantsImport, setImport] = useState(true)
  const [wantsReading, setReading] = useState(true)
  const [reads, setReads] = useState<AssistantReads>('sessions')
  const [recall, setRecall] = useState(true)
  // A program that already has VIVIM keeps its access.
  const missing = plan.programs.filter(({ installed, problem }) => !installed && !problem)
  const unwatched = plan.folders.filter(({ watched }) => !watched)
  const [isImporting, isReading] = [wantsImport && unwatched.length > 0, wantsReading && missing.length > 0]
  const setUp = useWrite(
    async (call) => {
      const { folders } = await call(agents['agents.set-up-all'], { programs: false, folders: isImporting })
      const added: Setup[] = []
      for (const { target } of isReading ? missing : [])
        added.push(await call(agents['agents.set-up'], { target, on: true, recall, reads }))
      if (isImporting && (await call(memory['memory.files'], {})).state === 'unasked')
        await call(memory['memory.keep-files'], { on: true })
      return { folders, added, isImporting }
    },
    { answered: () => done?.() },
  )
  const { programs } = plan
  const { folders = plan.folders, added = [] } = setUp.answer ?? {}
  const namesOf = (setups: readonly Setup[]): string => intl.formatList(setups.map(nameOf))
  const withSessions = unwatched.filter(({ sessions }) => sessions > 0)
  const sources = intl.formatList([...new Set(withSessions.map(({ program }) => programNames[program]))])
  const count = withSessions.reduce((sum, { sessions }) => sum + sessions, 0)
  const paths = [...(isReading ? missing : []).flatMap(({ files }) => files), ...(isImporting ? unwatched : [])]
  return (
    <div className={css.offer}>
      <div role="status">
        {setUp.answer?.isImporting && <p>{text('recall.importing')}</p>}
        {added.length > 0 && <p>{text('recall.done', { names: namesOf(added) })}</p>}
      </div>
      {missing.length > 0 && !setUp.isDone && (
        <>
          {unwatched.length > 0 && (
            <Switch
              label={count > 0 ? text('recall.sessions', { count, sources }) : text('recall.sessions.new')}
              more={`${text(unwatched.some((one) => one.kind === 'exports') ? 'recall.exports' : 'recall.sessions.more')} ${text('memory.files.setup')}`}
              checked={wantsImport}
              change={setImport}
            />
          )}
          <div>
            <Switch
              label={text('recall.offer', { names: namesOf(missing) })}
              more={text('recall.provider')}
              checked={wantsReading}
              change={setReading}
            />
            {wantsReading && (
              <div className={css.nested}>
                <ReadsChoice value={reads} change={setReads} quiet />
                <RecallOption checked={recall} change={setRecall} />
              </div>
            )}
          </div>
          <Disclosure title={text('recall.paths')}>
            <pre className={css.file} dir="ltr">
              {[...new Set(paths.map(({ path }) => path))].join('\n')}
            </pre>
          </Disclosure>
          <div>
            <Button kind={kind} disabled={setUp.isPending || !(isImporting || isReading)} onClick={() => setUp.run()}>
              {text(isImporting === isReading ? 'recall.start' : isImporting ? 'readers.import.start' : 'recall.start.reading')}
            </Button>
          </div>
        </>
      )}
      {[...programs, ...folders].map(
        ({ problem }) =>
          problem && (
            <p key={problem}>
              {text('recall.left-out')} <bdi lang="en">{problem}</bdi>
            </p>
          ),
      )}
      <ErrorNotice error={setUp.error} />
      {added.some((one) => one.target === 'codex' && one.recall) && <p>{text('recall.trust')}</p>}
      {added.length > 0 && <StayAvailable title={text('recall.open')} names={['startAtLogin']} />}
    </div>
  )
}

export function RecallOption(props: { checked: boolean; change: (checked: boolean) => void }) {
  const text = useText()
  return <Switch label={text('recall.brief')} more={text('recall.brief.more')} {...props} />
}
