require "digest"
require "uri"
require_relative "support"

module Lab
  # Debian's "generic" cloud image: downloaded once, and checked against the list of checksums beside it.
  class CloudImage
    SERVER = "https://cloud.debian.org/images/cloud".freeze
    HINT = "set LAB_CLOUD_IMAGE to a mirror of #{SERVER}, or to a .qcow2 file from there".freeze
    CURL = %w[-q --fail --location --silent --show-error --globoff --connect-timeout 30 --speed-limit 1000 --speed-time 60].freeze
    # Exit codes of curl.
    BROKEN_OFF = [18, 28, 52, 56, 92].freeze
    CANNOT_RESUME = 33

    def initialize(job, folder, suite, name)
      @job = job
      source = (Lab.variable("LAB_CLOUD_IMAGE") || SERVER).chomp("/")
      source = URI::DEFAULT_PARSER.unescape(source.sub(%r{\Afile://(/(?=\w:))?}, "")) if source.start_with?("file://")
      @address = source.end_with?(".qcow2") || File.file?(source) ? source : "#{source}/#{suite}/latest/#{name}"
      @shown = @address.sub(%r{//[^/]*@}, "//")
      @file = folder.join("#{Digest::SHA256.hexdigest(@shown)[0, 8]}-#{name}")
      @part, @sums, @headers = %w[part sums headers].map { |ending| Pathname("#{@file}.#{ending}") }
    end

    # Returns the path of the image.
    def fetch
      path = @address.match?(%r{\A\w+://}) ? kept || download : local
      Lab.refuse("#{@shown} is not a qcow2 image", HINT) unless path.binread(4) == "QFI\xFB".b
      path
    end

    private

    def local
      path = Pathname(@address).expand_path
      sums = path.dirname.join("SHA512SUMS")
      Lab.refuse("#{path} does not exist", HINT) unless path.file?
      if !sums.file?
        @job.ui.warn("Using #{path} unchecked, because there is no SHA512SUMS beside it")
      elsif !matches?(path, sums)
        Lab.refuse("#{path} does not have the checksum that #{sums} lists", "it is incomplete or damaged; download both again")
      end
      path
    end

    def kept
      @file if @file.file? && @sums.file? && matches?(@file, @sums)
    end

    # Debian replaces the image about once a month, perhaps since a part of it was downloaded. So a mismatch gets a second try.
    def download
      FileUtils.rm_f(@file)
      2.times do
        download_sums
        download_image
        return @file.tap { @part.rename(@file) } if matches?(@part, @sums)

        @part.delete
      end
      Lab.refuse("#{@shown} does not have the checksum that SHA512SUMS lists; it was downloaded twice",
                 "the mirror may be in the middle of an update; try again later, or #{HINT}")
    ensure
      FileUtils.rm_f(@headers)
    end

    def download_sums
      result = curl("--max-filesize", 1_000_000, "--output", @sums, beside(@address), seconds: 300)
      failed(beside(@shown), result, HINT) unless result.exit_code.zero?
      checksum_in(@sums)
    end

    def download_image
      @job.ui.info("#{@part.size? ? "Resuming the download of" : "Downloading"} #{@shown}")
      result = nil
      3.times do
        result = transfer
        # 416: the part is as long as the image, or longer.
        return if result.exit_code.zero? || result.stderr.match?(/error: 416/)

        @part.delete if result.exit_code == CANNOT_RESUME
        break unless [*BROKEN_OFF, CANNOT_RESUME].include?(result.exit_code)
      end
      failed(@shown, result, @part.size? ? "run the command again; it continues after #{@part.size / 1_000_000} MB" : HINT)
    end

    def transfer
      before = @part.size?.to_i
      FileUtils.rm_f(@headers)
      curl("--continue-at", "-", "--dump-header", @headers, "--output", @part, @address, seconds: 86_400) do
        report(before)
      end
    end

    # Windows cannot find out whether the certificate of a proxy that inspects TLS is revoked.
    def curl(*words, **options, &meanwhile)
      @job.try("curl", *CURL, *("--ssl-revoke-best-effort" if Gem.win_platform?), *words, **options, &meanwhile)
    end

    def report(before)
      return if @part.size?.to_i <= before || (@reported && @job.clock < @reported + 5)

      @reported = @job.clock
      length = @headers.binread.split(/^HTTP/).last.to_s[/^content-length: *(\d+)/i, 1]
      @job.ui.detail([@part.size, *(length && before + length.to_i)].map { |bytes| bytes / 1_000_000 }.join(" of ") << " MB")
    end

    def failed(address, result, hint)
      Lab.refuse("cannot download #{address}: #{result.stderr.strip.lines.last.to_s.sub(/\Acurl: \(\d+\) /, "")}", hint)
    end

    def beside(address)
      address.sub(%r{[^/]*\z}, "SHA512SUMS")
    end

    def matches?(path, sums)
      checksum_in(sums).casecmp?(Digest::SHA512.file(path).hexdigest)
    end

    def checksum_in(sums)
      name = File.basename(@address)
      listed = sums.binread.force_encoding("UTF-8").scrub[/(\h{128}) [ *]#{Regexp.escape(name)}\s*$/, 1]
      listed || Lab.refuse("the SHA512SUMS beside #{@shown} does not list #{name}", HINT)
    end
  end
end
