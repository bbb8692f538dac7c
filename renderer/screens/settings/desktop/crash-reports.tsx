import { useIntl } from 'react-intl'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { useLatch } from '../../../components/hooks/use-latch.ts'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Actions, Entries, Entry, EntryFact, HelpText, PageSection } from '../../../components/parts.tsx'
import { useHostRead } from '../../../queries/host.ts'

/** Lists crash reports. They stay on this computer unless the user shares them. */
export function CrashReports() {
  const text = useText()
  const intl = useIntl()
  const host = useHost()
  const { data: reports, error, refetch } = useHostRead('reports.list')
  const hadReports = useLatch(Boolean(reports?.length))
  if (!hadReports) return <ErrorNotice error={error} />
  return (
    <PageSection title={text('computer.reports')}>
      <HelpText>{text('computer.reports.text')}</HelpText>
      <ErrorNotice error={error} />
      {reports?.length === 0 && <p>{text('computer.reports.none')}</p>}
      {reports && reports.length > 0 && (
        <>
          <Entries>
            {reports.map(({ at, what, code, version, lines }) => (
              <Entry key={`${at} ${what} ${code}`} name={text(`computer.reports.${what}`)}>
                <EntryFact>{intl.formatDate(at, { dateStyle: 'medium', timeStyle: 'medium' })}</EntryFact>
                <EntryFact>{text('computer.reports.code', { code, version })}</EntryFact>
                {lines[0] !== undefined && (
                  <EntryFact>
                    <bdi lang="en" dir="ltr">
                      {lines[0]}
                    </bdi>
                  </EntryFact>
                )}
              </Entry>
            ))}
          </Entries>
          <Actions>
            <ActionButton
              label={text('computer.reports.show')}
              action={() => host.call('reports.show', undefined)}
              reload={false}
            />
            <ActionButton
              kind="danger"
              label={text('computer.reports.clear')}
              action={() => host.call('reports.clear', undefined).finally(refetch)}
              reload={false}
            />
          </Actions>
        </>
      )}
    </PageSection>
  )
}
