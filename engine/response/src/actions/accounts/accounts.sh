set -eu
export LC_ALL=C
verb=$1 folder=$2 key=$3 account=$4
file=$folder/$key

# Not every program that follows takes two hyphens before a name.
case $account in
  -*) echo "account names cannot start with a hyphen" >&2; exit 2 ;;
esac
# Its number would find it, too, and is no name.
if [ "$(getent passwd "$account" | cut -d : -f 1)" != "$account" ]; then
  echo "no such account" >&2
  exit 2
fi

# "locked" or "open", and the day on which the account ends, if it does.
state() {
  case $(passwd -S "$account" | cut -d ' ' -f 2) in
    L*) echo locked ;;
    *) echo open ;;
  esac
}
end() {
  day=$(chage -i -l "$account" | sed -n 's/^Account expires[^:]*: *//p')
  [ "$day" = never ] || echo "$day"
}

# The files of orders that have this account locked. The account is the last line of each.
owners() {
  for owner in "$folder"/*; do
    if [ -f "$owner" ] && [ "$(tail -n 1 "$owner")" = "$account" ]; then
      echo "$owner"
    fi
  done
}

if [ "$verb" = look ]; then
  if [ -f "$file" ]; then printf 'owner '; else printf 'nobody '; fi
  if [ "$(state)" = locked ] && [ "$(end)" = 1970-01-02 ]; then echo locked; else echo open; fi
  exit
fi

mkdir -p -m 700 "$folder"
exec 9> "$folder/.lock"
flock 9

case $verb in
  lock)
    if ! [ -f "$file" ]; then
      first=$(owners | head -n 1)
      if [ -n "$first" ]; then
        cp "$first" "$folder/.new"
      else
        { state; end | grep . || echo; echo "$account"; } > "$folder/.new"
      fi
      mv "$folder/.new" "$file"
    fi
    usermod -L -e 1 "$account"
    ;;
  unlock)
    if [ "$(owners)" = "$file" ]; then
      usermod -e "$(sed -n 2p "$file")" "$account"
      if [ "$(sed -n 1p "$file")" = open ]; then usermod -U "$account"; fi
    fi
    rm -f "$file"
    ;;
esac
