//! Month names in common locales, which `journalctl` and spreadsheets use.

pub(super) const ENGLISH: [&str; 12] =
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/// The months of each language, in order. `/` separates the forms of one month. Croatian is absent
/// because it uses Czech and Polish names for other months.
const LANGUAGES: [&str; 19] = [
    "january february march april may june july august september october november december",
    "januar/jänner februar märz/mrz/maerz april mai juni juli august september oktober november \
     dezember",
    "janvier février/fevrier mars avril mai juin juillet août/aout septembre octobre novembre \
     décembre",
    "enero febrero marzo abril mayo junio julio agosto septiembre octubre noviembre diciembre",
    "gener febrer març abril maig juny juliol agost setembre octubre novembre desembre",
    "janeiro fevereiro março abril maio junho julho agosto setembro outubro novembro dezembro",
    "gennaio febbraio marzo aprile maggio giugno luglio agosto settembre ottobre novembre dicembre",
    "ianuarie februarie martie aprilie mai iunie iulie august septembrie octombrie noiembrie \
     decembrie",
    "januari februari maart/mrt april mei/maj juni juli augustus/augusti/agustus/agt september \
     oktober november desember",
    "tammikuuta helmikuuta maaliskuuta huhtikuuta toukokuuta kesäkuuta heinäkuuta elokuuta \
     syyskuuta lokakuuta marraskuuta joulukuuta",
    "styczeń/stycznia luty/lutego marzec/marca kwiecień/kwietnia maja czerwiec/czerwca \
     lipiec/lipca sierpień/sierpnia wrzesień/września października listopada grudzień/grudnia",
    "leden/ledna únor/února březen/března duben/dubna květen/května června/čen/čvn \
     července/čec/čvc srpen/srpna září říjen/října listopadu prosinec/prosince",
    "január február március április május június július augusztus szeptember október november \
     december",
    "ocak şubat mart nisan mayıs haziran temmuz ağustos eylül ekim kasım aralık",
    "январь/января февраль/февраля марта апрель/апреля май/мая июнь/июня июль/июля августа \
     сентябрь/сентября октябрь/октября ноябрь/ноября декабрь/декабря",
    "січень/січня лютий/лютого березень/березня квітень/квітня травень/травня червень/червня \
     липень/липня серпень/серпня вересень/вересня жовтень/жовтня листопада грудень/грудня",
    "януари февруари март април май юни юли август септември октомври ноември декември",
    "ιανουαρίου φεβρουαρίου μαρτίου/μάρτιος απριλίου μαΐου/μάιος/μαϊ ιουνίου/ιούνιος \
     ιουλίου/ιούλιος αυγούστου/αύγουστος σεπτεμβρίου οκτωβρίου νοεμβρίου/νοέμβριος δεκεμβρίου",
    "ינואר פברואר מרץ אפריל מאי יוני יולי אוגוסט ספטמבר אוקטובר נובמבר דצמבר",
];

/// Returns the number of a month from its full or abbreviated name.
pub(crate) fn parse(name: &str) -> Option<i8> {
    // The fast path for English abbreviations, which every line of a web server's log has.
    if let Some((month, _)) = (1..=12).zip(ENGLISH).find(|(_, english)| *english == name) {
        return Some(month);
    }

    let name = name.strip_suffix('.').unwrap_or(name);
    // Chinese, Japanese and Korean number the months.
    if let Some(number) = name.strip_suffix(['月', '월']) {
        return number.parse().ok().filter(|month| (1..=12).contains(month));
    }

    // Abbreviations of fewer than three letters are ambiguous.
    name.chars().nth(2)?;
    // Czech for June is a prefix of July.
    if name == "červen" {
        return Some(6);
    }

    // The first language in which the name fits exactly one month decides.
    LANGUAGES.iter().find_map(|language| {
        let mut months = (1..=12)
            .zip(language.split(' '))
            .filter(|(_, forms)| forms.split('/').any(|form| is_abbreviation(name, form)));
        let (month, _) = months.next()?;
        months.next().is_none().then_some(month)
    })
}

/// Returns whether `form` starts with `name`. A replacement character, which is left where the text
/// was not UTF-8, matches any accented Latin letter.
fn is_abbreviation(name: &str, form: &str) -> bool {
    let mut letters = form.chars();
    name.chars().flat_map(char::to_lowercase).all(|c| {
        letters.next().is_some_and(|letter| {
            c == letter || (c == char::REPLACEMENT_CHARACTER && ('à'..='ž').contains(&letter))
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locale_abbreviations_parse() {
        for year in [
            "Jan Feb Mär Apr Mai Jun Jul Aug Sep Okt Nov Dez",
            "janv. févr. mars avril mai juin juil. août sept. oct. nov. déc.",
            "ene feb mar abr may jun jul ago sep oct nov dic",
            "gen feb mar apr mag giu lug ago set ott nov dic",
            "jan fev mar abr mai jun jul ago set out nov dez",
            "jan feb mrt apr mei jun jul aug sep okt nov dec",
            "sty lut mar kwi maj cze lip sie wrz paź lis gru",
            "led úno bře dub kvě čen čec srp zář říj lis pro",
            "tammi helmi maalis huhti touko kesä heinä elo syys loka marras joulu",
            "Oca Şub Mar Nis May Haz Tem Ağu Eyl Eki Kas Ara",
            "янв фев мар апр мая июн июл авг сен окт ноя дек",
            "1月 2月 3月 4月 5月 6月 7月 8月 9月 10月 11월 12월",
        ] {
            assert!(year.split(' ').map(parse).eq((1..=12).map(Some)), "{year}");
        }
        assert_eq!(parse("d\u{fffd}c."), Some(12));
    }

    #[test]
    fn ambiguous_or_unknown_name_is_rejected() {
        assert_eq!(["jui", "ma", "Mon", "13月", "", "..."].map(parse), [None; 6]);
    }

    #[test]
    fn every_language_has_twelve_months() {
        assert_eq!(LANGUAGES.map(|language| language.split(' ').count()), [12; 19]);
    }
}
