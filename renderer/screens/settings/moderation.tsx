import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { defaultRetention, feed } from '../../../node-core/contract/api/social/feed.ts'
import { reports as methods } from '../../../node-core/contract/api/social/reports.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Checkbox, Field } from '../../components/forms/fields.tsx'
import { FilePicker } from '../../components/forms/file-picker.tsx'
import { Form } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { PageSection } from '../../components/parts.tsx'
import { Row } from '../../components/row.tsx'
import { PagedList } from '../../components/social/controls.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { usePages, useRead } from '../../queries/social.ts'
import { useHasWebAddress } from '../../queries/web-address.ts'
import { useWrite } from '../../queries/write.ts'
import { Part } from './part.tsx'
import { ReportCard, TakeDown } from './report.tsx'

/** Applies once other servers can reach the node, or when there is a report or a rule. */
export function ModerationSection() {
  const text = useText()
  const reports = usePages(methods['reports.list'], {})
  const limits = useRead(feed['retention.get'], {}).data
  const hosted = useIsHostedUser()
  const fields = ['days', 'posts', 'megabytes'] as const
  const domains = useRead(delivery['domains.list'], { limit: 1 }, { enabled: !hosted }).data
  const isUsed = Boolean(
    reports.items?.length || domains?.items.length || (limits && fields.some((name) => limits[name] !== defaultRetention[name])),
  )
  const isOnWeb = useHasWebAddress()
  return (
    <Part id="moderation" applies={isUsed || (isOnWeb && !hosted)} folded={!isUsed} title={text('social.moderation')}>
      <PageSection title={text('social.moderation.reports')}>
        <PagedList pages={reports} empty={<p>{text('social.moderation.none')}</p>}>
          {(report) => <ReportCard key={report.id} report={report} />}
        </PagedList>
        {!hosted && <TakeDown />}
      </PageSection>
      {!hosted && <Domains />}
      {limits && !hosted && (
        <PageSection title={text('social.retention')}>
          <Form
            keep
            submit={text('social.save')}
            action={(call, field) =>
              call(feed['retention.set'], Object.fromEntries(fields.map((name) => [name, Number(field(name))])))
            }
          >
            {fields.map((name) => (
              <Field
                key={name}
                label={text(`social.retention.${name}`)}
                name={name}
                type="number"
                min={1}
                required
                defaultValue={limits[name]}
              />
            ))}
          </Form>
        </PageSection>
      )}
    </Part>
  )
}

function Domains() {
  const text = useText()
  const importList = useWrite(async (call, file: File) => await call(delivery['domains.import'], { csv: await file.text() }), {
    confirm: (counts) => text('social.domain.imported', counts),
  })
  const pages = usePages(delivery['domains.list'], {})
  return (
    <PageSection title={text('social.domain.rules')}>
      <Form
        submit={text('social.add')}
        action={(call, field, data) =>
          call(delivery['domains.set'], { domain: field('domain'), rule: data.has('allow') ? 'allow' : 'block' })
        }
      >
        <Field label={text('social.domain')} name="domain" required />
        <Checkbox label={text('social.domain.allow')} name="allow" />
      </Form>
      <FilePicker label={text('social.domain.csv')} accept=".csv,text/csv" choose={([file]) => importList.run(file)} />
      <ErrorNotice error={importList.error} />
      <PagedList pages={pages}>
        {({ domain, rule }) => (
          <Row
            key={domain}
            wrap
            name={domain}
            aside={text(rule === 'allow' ? 'social.decision.allowed' : 'social.people.blocked')}
            actions={
              <ActionButton
                kind="quiet"
                label={text('social.remove')}
                action={(call) => call(delivery['domains.remove'], { domain })}
              />
            }
          />
        )}
      </PagedList>
    </PageSection>
  )
}
